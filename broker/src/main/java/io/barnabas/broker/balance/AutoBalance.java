package io.barnabas.broker.balance;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.time.Timer;
import io.barnabas.metadata.MetadataNode.Lead;
import io.barnabas.metadata.controller.Controller;
import io.barnabas.metadata.controller.PlannedMove;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.DiskUsageRequest;
import io.barnabas.protocol.message.DiskUsageResponse;
import io.barnabas.protocol.message.ElectLeadersRequest;
import io.barnabas.protocol.message.NodeReportResponse;
import io.barnabas.storage.runtime.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link BalanceRules} while this node is the active controller and {@code auto.balance.enable} is true. They
 * run on a thread of their own and on committed images, so that a long plan never delays a heartbeat. While the key is
 * false, nothing runs. Any thread may call the public methods.
 */
public final class AutoBalance implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AutoBalance.class);
    /** While replicas move, the next ones should not wait for a whole interval. */
    private static final long BUSY_INTERVAL_MS = 1_000;

    private static final int MAX_REPORTED_MOVES = 1_000;

    private final BrokerConfig config;
    private final Controller controller;
    private final Supplier<Lead> lead;
    private final Executor thread;
    private final Timer timer;
    private final Clock clock;
    private final BalanceJournal journal = new BalanceJournal();
    /** The newest report of each broker that the rules have not got yet. */
    private final ConcurrentSkipListMap<Integer, DiskUsageRequest> reports = new ConcurrentSkipListMap<>();

    private volatile BalanceSettings settings;
    private volatile Status status = Status.OFF;
    private volatile boolean closed;

    // Only the thread uses the fields below.
    /** Null while there is nothing to do for this node. */
    private BalanceRules rules;

    private long term;
    private boolean asking;
    /** Whether steps may still be committed that no image shows yet. */
    private boolean inDoubt;

    private Timer.Deadline next;

    /**
     * Creates the balance, which begins when {@link #apply} finds it enabled.
     *
     * @param thread runs one task at a time
     */
    public AutoBalance(
            BrokerConfig config,
            Controller controller,
            Supplier<Lead> lead,
            Executor thread,
            Timer timer,
            Clock clock) {
        this.config = config;
        this.controller = controller;
        this.lead = lead;
        this.thread = thread;
        this.timer = timer;
        this.clock = clock;
    }

    /** Follows the committed metadata. */
    public void apply(MetadataChange change) {
        if (settings == null || BalanceSettings.mayChangeWith(change)) {
            var before = settings;
            boolean wasEnabled = isEnabled();
            settings = BalanceSettings.at(config, change.after());
            if (!settings.equals(before) && (wasEnabled || isEnabled())) {
                post(this::decide);
            }
        }
        if (isEnabled() && !change.brokerIds().isEmpty()) {
            long nowMs = nowMs();
            var cluster = change.after().cluster();
            var ids = change.brokerIds();
            post(() -> {
                if (rules != null) {
                    rules.observe(cluster, ids, settings, nowMs);
                }
            });
        }
    }

    private boolean isEnabled() {
        var current = settings;
        return current != null && current.enabled() && !closed;
    }

    private boolean isActive() {
        return lead.get().nodeId() == config.nodeId();
    }

    /** Takes the report of a registered broker. It replaces the last one. */
    public CompletionStage<DiskUsageResponse> report(DiskUsageRequest usage) {
        var broker = controller.image().cluster().broker(usage.brokerId());
        var response = new DiskUsageResponse();
        if (!isActive()) {
            response.errorCode(ErrorCode.NOT_CONTROLLER.code());
        } else if (broker == null || broker.epoch() != usage.brokerEpoch()) {
            response.errorCode(ErrorCode.STALE_BROKER_EPOCH.code());
        } else if (isEnabled()) {
            reports.put(usage.brokerId(), usage);
        }
        return CompletableFuture.completedFuture(response);
    }

    /** Returns the state, and the reasons of the moves under way. */
    public NodeReportResponse describe() {
        var current = status;
        var response = new NodeReportResponse()
                .balanceState(current.state().label())
                .balanceSentence(current.sentence())
                .waitingMoves(current.waiting());
        current.moves().stream().limit(MAX_REPORTED_MOVES).forEach(own -> response.automaticMoves()
                .add(new NodeReportResponse.AutomaticMove()
                        .topic(own.move().topic())
                        .partition(own.move().index())
                        .target(own.move().after())
                        .reason(own.reason())));
        return response;
    }

    public void registerMetrics(Telemetry telemetry) {
        journal.countIn(telemetry);
        telemetry.source(() -> BalanceMetrics.of(isActive() ? controller.image() : null, status));
    }

    private void post(Runnable task) {
        try {
            thread.execute(() -> {
                try {
                    task.run();
                } catch (RuntimeException e) {
                    LOG.error("The automatic balance failed unexpectedly, and begins again", e);
                    forget();
                    schedule();
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("The node stops, and the automatic balance with it", e);
        }
    }

    private void decide() {
        if (asking) {
            return;
        }
        var current = lead.get();
        if (!isEnabled() || current.nodeId() != config.nodeId()) {
            forget();
            reports.clear();
            schedule();
            return;
        }
        if (rules == null || term != current.term()) {
            forget();
            rules = new BalanceRules();
            term = current.term();
        }
        for (var report = reports.pollFirstEntry(); report != null; report = reports.pollFirstEntry()) {
            rules.report(report.getValue());
        }
        var image = controller.image();
        if (inDoubt) {
            // The controller answers only when all earlier proposals are committed or lost.
            ask(List.of(), image);
            return;
        }
        var decision = rules.decide(image, settings, nowMs());
        decision.finished().forEach(journal::finished);
        decision.cancelled().forEach(journal::cancelledByOthers);
        electPreferred(decision.finished());
        if (decision.steps().isEmpty()) {
            publish();
        } else {
            ask(decision.steps(), image);
        }
    }

    private void ask(List<Step> steps, MetadataImage plannedOn) {
        var asked = rules;
        var answer = controller.move(steps.stream().map(Step::request).toList(), plannedOn.cluster());
        asking = true;
        var unused = answer.whenComplete((accepted, failure) -> post(() -> {
            asking = false;
            if (rules == asked) {
                answered(steps, accepted);
            } else {
                schedule();
            }
        }));
    }

    /** Takes the steps that the controller has accepted; null if that is not known. */
    private void answered(List<Step> steps, Set<PlannedMove> accepted) {
        inDoubt = accepted == null;
        for (var step : steps) {
            if (accepted == null) {
                rules.doubtful(step);
                journal.doubtful(step);
            } else if (accepted.contains(step.request())) {
                rules.accepted(step);
                journal.accepted(step);
            } else {
                rules.refused(step);
            }
        }
        publish();
    }

    /** A reassignment keeps its leader if it can, so the new first replica would not lead yet. */
    private void electPreferred(List<OwnMove> finished) {
        Map<String, ElectLeadersRequest.TopicPartitions> topics = new TreeMap<>();
        for (var own : finished) {
            var move = own.move();
            if (!move.after().get(0).equals(move.before().get(0))) {
                topics.computeIfAbsent(move.topic(), name -> new ElectLeadersRequest.TopicPartitions().topic(name))
                        .partitions()
                        .add(move.index());
            }
        }
        if (!topics.isEmpty()) {
            // If this fails, the regular election of preferred leaders follows.
            var unused =
                    controller.electLeaders(new ElectLeadersRequest().topicPartitions(List.copyOf(topics.values())));
        }
    }

    private void publish() {
        status = rules.status();
        journal.state(status, rules.silentBrokers());
        schedule();
    }

    private void forget() {
        rules = null;
        inDoubt = false;
        status = Status.OFF;
        journal.state(status, List.of());
    }

    private void schedule() {
        if (next != null) {
            next.cancel();
            next = null;
        }
        if (isEnabled()) {
            long intervalMs = settings.intervalMs();
            boolean isBusy = status.state() == Status.State.MOVING;
            next = timer.schedule(
                    isBusy ? Math.min(intervalMs, BUSY_INTERVAL_MS) : intervalMs, () -> post(this::decide));
        }
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }

    @Override
    public void close() {
        closed = true;
    }
}
