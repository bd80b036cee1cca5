package io.barnabas.broker.handler.cluster;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.coordinator.group.GroupShard;
import io.barnabas.broker.coordinator.transaction.TransactionFilter;
import io.barnabas.broker.groups.GroupCoordinator;
import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.request.ResourceType;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.transactions.TransactionCoordinator;
import io.barnabas.metadata.controller.decision.TopicNames;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.heap.HeapShare;
import io.barnabas.protocol.message.NodeReportRequest.OffsetTimeQuery;
import io.barnabas.protocol.message.NodeReportResponse;
import io.barnabas.protocol.message.NodeReportResponse.DamageReport;
import io.barnabas.protocol.message.NodeReportResponse.OffsetTimes;
import io.barnabas.protocol.message.NodeReportResponse.SetAsideReport;
import io.barnabas.protocol.message.NodeReportResponse.StalledLog;
import io.barnabas.protocol.message.NodeReportResponse.UncleanElection;
import io.barnabas.storage.runtime.StateBudget;
import io.barnabas.storage.store.LogStore;

/** The parts of a NodeReport that {@code barnabas doctor} asks for. Any thread. */
public record DoctorReports(
        Telemetry telemetry,
        BrokerConfig config,
        LogStore logs,
        StateBudget state,
        GroupCoordinator groups,
        TransactionCoordinator transactions) {
    NodeReportResponse health(RequestContext context) {
        if (!context.allowsOnClusterQuietly(AclOperation.DESCRIBE)) {
            return new NodeReportResponse().errorCode(ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code());
        }

        var health = telemetry
                .health()
                .heapBytes(HeapShare.heapBytes())
                .stateMemoryRatio(state.usedRatio())
                .stateMemoryAdvice(state.advice())
                .minFreeBytes(config.longValue("log.dir.min.free.bytes"))
                .fullLogDirs(logs.directories().stream()
                        .filter(directory -> directory.reserve().refusesClients())
                        .map(directory -> directory.path().toAbsolutePath().toString())
                        .toList());
        var leftOut = context.<List<String>>snapshotOf("left out", health::topicsWithoutBackup).stream()
                .filter(topic -> context.allowsQuietly(AclOperation.DESCRIBE, ResourceType.TOPIC, topic));
        var stalled = context.<List<StalledLog>>snapshotOf("stalled", health::stalledLogs).stream()
                .filter(log -> context.allowsQuietly(AclOperation.DESCRIBE, ResourceType.TOPIC, log.topicName()));
        var damage = context.<List<DamageReport>>snapshotOf("damage", health::damage).stream()
                .filter(each -> each.topicName().equals(TopicNames.METADATA_TOPIC)
                        || context.allowsQuietly(AclOperation.DESCRIBE, ResourceType.TOPIC, each.topicName()));
        var setAside = context.<List<SetAsideReport>>snapshotOf("set aside", health::setAside).stream()
                .filter(log -> context.allowsQuietly(AclOperation.DESCRIBE, ResourceType.TOPIC, log.topicName()));
        var elections = context.<List<UncleanElection>>snapshotOf("elections", health::uncleanElections).stream()
                .filter(each -> context.allowsQuietly(AclOperation.DESCRIBE, ResourceType.TOPIC, each.topicName()));
        return new NodeReportResponse()
                .health(health.topicsWithoutBackup(leftOut.toList())
                        .stalledLogs(stalled.toList())
                        .uncleanElections(elections.toList())
                        .setAside(setAside.toList())
                        .damage(damage.toList()));
    }

    CompletionStage<NodeReportResponse> offsetTimes(RequestContext context, List<OffsetTimeQuery> queries) {
        var byShard = queries.stream()
                .filter(query -> context.allowsQuietly(AclOperation.DESCRIBE, ResourceType.GROUP, query.groupId())
                        && context.allowsQuietly(AclOperation.DESCRIBE, ResourceType.TOPIC, query.topicName()))
                .collect(Collectors.groupingBy(query -> groups.partitionOf(query.groupId())));
        var answers = byShard.entrySet().stream()
                .map(asked -> groups.<List<OffsetTimes>>read(
                        asked.getKey(), shard -> timesIn(shard, asked.getValue()), error -> List.of()))
                .toList();
        return CompletableFutures.inOrder(answers).thenApply(parts -> new NodeReportResponse()
                .offsetTimes(parts.stream().flatMap(List::stream).toList()));
    }

    /** Names no transactional id, so it can include those that ListTransactions hides from the client. */
    CompletionStage<NodeReportResponse> coordinatedProducers(RequestContext context, List<Long> producerIds) {
        if (!context.allowsOnClusterQuietly(AclOperation.DESCRIBE)) {
            return CompletableFuture.completedFuture(
                    new NodeReportResponse().errorCode(ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code()));
        }
        var filter = new TransactionFilter(false, Set.of(), new HashSet<>(producerIds), -1);
        var lists = transactions.<Optional<List<Long>>>readAll(
                shard -> Optional.of(shard.list(filter, 0).stream()
                        .map(id -> id.producerId())
                        .toList()),
                error -> Optional.empty());
        return CompletableFutures.inOrder(lists)
                .thenApply(parts -> parts.contains(Optional.empty())
                        ? new NodeReportResponse().errorCode(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.code())
                        : new NodeReportResponse()
                                .coordinatedProducers(parts.stream()
                                        .flatMap(part -> part.orElseThrow().stream())
                                        .toList()));
    }

    private static List<OffsetTimes> timesIn(GroupShard shard, List<OffsetTimeQuery> queries) {
        return queries.stream()
                .map(query -> shard.offsetTimes(query.groupId(), query.topicName(), query.partitions()))
                .toList();
    }
}
