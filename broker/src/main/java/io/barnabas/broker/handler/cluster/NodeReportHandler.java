package io.barnabas.broker.handler.cluster;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

import io.barnabas.broker.controlplane.channel.ControllerChannel;
import io.barnabas.broker.groups.RebalanceEntry;
import io.barnabas.broker.groups.RebalanceLog;
import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.request.ResourceType;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.time.ClusterClock;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.NodeReportRequest;
import io.barnabas.protocol.message.NodeReportResponse;
import io.barnabas.protocol.message.NodeReportResponse.GroupRebalance;

/**
 * API 1003 · NodeReport · v0, which is our own. Returns the traffic of this broker, the rebalances of the groups that it
 * coordinates, and the locks in its share partitions. The web pages of all nodes need this, because Kafka has no API for
 * it. ApiVersions does not list the API, so that clients only see Kafka's APIs.
 *
 * <p>A client gets only the topics and groups that it may describe, and the times of all requests only if it may describe
 * the cluster.
 */
public final class NodeReportHandler extends AbstractHandler<NodeReportRequest> {
    private final Telemetry telemetry;
    private final RebalanceLog rebalances;
    private final ShareReports shares;
    private final DoctorReports doctor;
    private final ControllerReports controllers;
    private final SegmentReports segments;
    private final ConsumerReports consumers;
    private final ControllerChannel controller;
    private final Supplier<CompletionStage<Integer>> strayLogs;
    private final Supplier<String> version;
    private final ClusterClock clock;
    private final long beganNanos;

    /**
     * @param version the version of Barnabas
     * @param nanos a clock that never jumps
     */
    public NodeReportHandler(
            Telemetry telemetry,
            RebalanceLog rebalances,
            ShareReports shares,
            DoctorReports doctor,
            ControllerReports controllers,
            SegmentReports segments,
            ConsumerReports consumers,
            ControllerChannel controller,
            Supplier<CompletionStage<Integer>> strayLogs,
            Supplier<String> version,
            ClusterClock clock) {
        super(ApiKey.NODE_REPORT, Access.PER_RESOURCE.repeatable(), Cost.HIGH, Ordering.ONE_AT_A_TIME);
        this.telemetry = telemetry;
        this.rebalances = rebalances;
        this.shares = shares;
        this.doctor = doctor;
        this.controllers = controllers;
        this.segments = segments;
        this.consumers = consumers;
        this.controller = controller;
        this.strayLogs = strayLogs;
        this.version = version;
        this.clock = clock;
        beganNanos = clock.nanoTime();
    }

    @Override
    public CompletionStage<NodeReportResponse> handle(RequestContext context, NodeReportRequest request) {
        if (request.onlyClock()) {
            return CompletableFuture.completedFuture(new NodeReportResponse()
                    .clockNodeId(doctor.config().nodeId())
                    .clockMs(clock.machine().nowMs())
                    .agreedClockMs(clock.agreedMs().orElse(-1)));
        }
        if (request.onlyBalance() || request.onlyVoters()) {
            // The health of a controller may name topics, which only the code below filters.
            var question =
                    new NodeReportRequest().onlyBalance(request.onlyBalance()).onlyVoters(request.onlyVoters());
            return ofController(request.onlyVoters() ? controller.own() : controller, context, question);
        }
        if (request.onlyControllers()) {
            return controllers.ask(context);
        }
        if (!request.onlySegmentsOf().isEmpty()) {
            return segments.of(context, request.onlySegmentsOf());
        }
        if (request.onlyWaits() && request.groupId() != null) {
            return consumers.waits(context, request.groupId());
        }
        if (!request.onlyFetches().isEmpty()) {
            return consumers.fetches(context, request.onlyFetches());
        }
        if (request.onlyHealth()) {
            return CompletableFuture.completedFuture(doctor.health(context));
        }
        if (!request.onlyOffsetTimes().isEmpty()) {
            return doctor.offsetTimes(context, request.onlyOffsetTimes());
        }
        if (!request.onlyProducers().isEmpty()) {
            return doctor.coordinatedProducers(context, request.onlyProducers());
        }
        if (request.onlyStrayLogs()) {
            return context.allowsOnClusterQuietly(AclOperation.DESCRIBE)
                    ? strayLogs.get().thenApply(new NodeReportResponse()::strayLogs)
                    : CompletableFuture.completedFuture(new NodeReportResponse());
        }
        if (request.onlyHistory()) {
            // The totals include the topics that the client may not describe.
            return CompletableFuture.completedFuture(new NodeReportResponse()
                    .history(telemetry
                            .history()
                            .filter(any -> context.allowsOnClusterQuietly(AclOperation.DESCRIBE))
                            .map(history -> history.report(clock.nanoTime()))
                            .orElse(List.of())));
        }
        var response = new NodeReportResponse()
                .softwareVersion(version.get())
                .elapsedMs((clock.nanoTime() - beganNanos) / 1_000_000)
                .rebalances(rebalances(context, request));
        if (request.includeSharePartitions()) {
            response.sharePartitions(shares.of(request.groupId(), context));
        }
        telemetry.report(response);
        response.topics(context.<List<NodeReportResponse.TopicTraffic>>snapshotOf("topics", response::topics).stream()
                .filter(topic -> context.allowsQuietly(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.name()))
                .toList());
        if (!context.allowsOnClusterQuietly(AclOperation.DESCRIBE)) {
            response.produceTimes().replaceAll(count -> 0L);
        }
        return CompletableFuture.completedFuture(response);
    }

    /**
     * Whoever may list the reassignments may know their reasons, and the voters. A controller of an older release knows
     * no reasons.
     */
    private static CompletionStage<NodeReportResponse> ofController(
            ControllerChannel controller, RequestContext context, NodeReportRequest request) {
        if (!context.allowsOnClusterQuietly(AclOperation.DESCRIBE)) {
            return CompletableFuture.completedFuture(new NodeReportResponse());
        }
        return controller
                .ask(request)
                .handle((answer, failure) ->
                        failure == null ? answer.<NodeReportResponse>response() : new NodeReportResponse());
    }

    private List<GroupRebalance> rebalances(RequestContext context, NodeReportRequest request) {
        Map<String, List<RebalanceEntry>> known;
        if (request.maxRebalances() <= 0) {
            known = Map.of();
        } else if (request.groupId() == null) {
            known = context.snapshotOf("rebalances", rebalances::all);
        } else {
            known = Map.of(request.groupId(), rebalances.of(request.groupId()));
        }
        var rebalances = known.entrySet().stream()
                .filter(group -> context.allowsQuietly(AclOperation.DESCRIBE, ResourceType.GROUP, group.getKey()))
                .flatMap(group -> group.getValue().stream().map(entry -> entry.report(group.getKey())))
                .sorted(Comparator.comparingLong(GroupRebalance::beganMs))
                .toList();
        return rebalances.subList(
                Math.max(0, rebalances.size() - Math.max(0, request.maxRebalances())), rebalances.size());
    }

    @Override
    public NodeReportResponse failure(RequestContext context, NodeReportRequest request, ErrorCode error) {
        return new NodeReportResponse().errorCode(error.code());
    }
}
