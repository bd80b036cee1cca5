package io.barnabas.metadata.controller;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.image.BarnabasVersion;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AlterPartitionResponse;
import io.barnabas.protocol.metadata.LeaderHandoverRecord;
import io.barnabas.protocol.metadata.PartitionChangeRecord;

/**
 * Holds back decisions that replace working leaders, until these report that their ISRs have all acknowledged records
 * (decision 39 of the broker). Only the controller's thread uses it.
 */
final class LeaderHandovers {
    /** Longer than the default session of a broker, and well within the 30 s for which requests wait. */
    static final long TIMEOUT_MS = 10_000;

    static final int MAX_WAITING_CALLS = 1_000;

    private final UncommittedDecisions uncommitted;
    private final Consumer<String> warnings;
    /** The oldest call is first. */
    private final List<WaitingCall<?>> waiting = new ArrayList<>();

    private final Set<Handover> confirmed = new HashSet<>();

    /**
     * How a call ends. One of the two is used, once.
     *
     * @param decide makes a decision now
     */
    record Outcome<R>(Consumer<Function<MetadataImage, Decision<R>>> decide, Consumer<ControllerException> fail) {}

    private record Handover(Uuid topicId, int partition, int partitionEpoch) {
        /** Whether it is requested, and the partition has not changed since. */
        boolean isOpen(MetadataImage image) {
            var now = find(image, topicId, partition);
            return now != null && now.partitionEpoch() == partitionEpoch && now.handoverRequested();
        }
    }

    LeaderHandovers(UncommittedDecisions uncommitted, Consumer<String> warnings) {
        this.uncommitted = uncommitted;
        this.warnings = warnings;
    }

    /** @param decider is asked several times, so it must have no side effects */
    <R> void decide(Function<MetadataImage, Decision<R>> decider, Outcome<R> outcome, long nowMs) {
        var image = uncommitted.image();
        if (image == null || !BarnabasVersion.LEADER_HANDOVERS.isEnabled(image)) {
            outcome.decide.accept(decider);
        } else if (waiting.size() == MAX_WAITING_CALLS) {
            outcome.fail.accept(new ControllerException(
                    ErrorCode.REQUEST_TIMED_OUT,
                    MAX_WAITING_CALLS + " requests are waiting for leaders to hand over already."));
        } else {
            var call = new WaitingCall<>(decider, outcome, nowMs + TIMEOUT_MS);
            if (!call.attempt(nowMs)) {
                waiting.add(call);
            }
        }
    }

    /** A leader confirms a handover with an AlterPartition request that is valid and changes nothing. */
    void noteConfirmations(MetadataImage before, AlterPartitionResponse response) {
        for (var topic : response.topics()) {
            for (var answer : topic.partitions()) {
                var handover = new Handover(topic.topicId(), answer.partitionIndex(), answer.partitionEpoch());
                if (answer.errorCode() == ErrorCode.NONE.code() && handover.isOpen(before)) {
                    confirmed.add(handover);
                }
            }
        }
    }

    /** Decides the calls that need not wait any longer. */
    void resume(long nowMs) {
        for (var calls = waiting.iterator(); calls.hasNext() && !uncommitted.isFull(); ) {
            var call = calls.next();
            if (call.isDue(nowMs) && call.attempt(nowMs)) {
                calls.remove();
            }
        }
    }

    /** When {@link #resume} must be called at the latest. */
    long nextDeadlineMs() {
        return waiting.isEmpty() ? Long.MAX_VALUE : waiting.get(0).deadlineMs;
    }

    /** Fails the waiting calls. They have changed nothing, so brokers repeat them at the next controller. */
    void forget(String reason) {
        var failure = new ControllerException(ErrorCode.NOT_CONTROLLER, "The change was not made: " + reason + ".");
        waiting.forEach(call -> call.outcome.fail.accept(failure));
        waiting.clear();
        confirmed.clear();
    }

    /** Withdraws the requests of calls that were forgotten, here or by an earlier controller. */
    void withdrawAll() {
        var open = new LinkedHashSet<Handover>();
        for (var topic : uncommitted.image().topics().all()) {
            for (var partition : topic.partitions()) {
                if (partition.handoverRequested()) {
                    open.add(new Handover(topic.id(), partition.partition(), partition.partitionEpoch()));
                }
            }
        }
        withdraw(open);
    }

    /** An empty change begins a new partition epoch, in which a late confirmation does not count. */
    private void withdraw(Set<Handover> handovers) {
        var records = new ArrayList<PartitionChangeRecord>();
        for (var handover : handovers) {
            confirmed.remove(handover);
            if (handover.isOpen(uncommitted.image())) {
                records.add(
                        new PartitionChangeRecord().topicId(handover.topicId).partitionId(handover.partition));
            }
        }
        uncommitted.add(Decision.divisible(records, null, null));
    }

    private static Set<Handover> neededBy(Decision<?> decision, MetadataImage image) {
        var needed = new LinkedHashSet<Handover>();
        for (var record : decision.records()) {
            if (record instanceof PartitionChangeRecord change) {
                var partition = find(image, change.topicId(), change.partitionId());
                if (change.leader() != partition.leader()
                        && partition.isr().contains(change.leader())
                        && image.cluster().isActive(partition.leader())) {
                    needed.add(new Handover(change.topicId(), change.partitionId(), partition.partitionEpoch()));
                }
            }
        }
        return needed;
    }

    private static PartitionImage find(MetadataImage image, Uuid topicId, int partition) {
        var topic = image.topics().byId(topicId);
        return topic == null ? null : topic.partition(partition);
    }

    private final class WaitingCall<R> {
        private final Function<MetadataImage, Decision<R>> decider;
        private final Outcome<R> outcome;
        private final long deadlineMs;
        private final Set<Handover> requested = new LinkedHashSet<>();
        private final ArrayDeque<Handover> awaited = new ArrayDeque<>();

        WaitingCall(Function<MetadataImage, Decision<R>> decider, Outcome<R> outcome, long deadlineMs) {
            this.decider = decider;
            this.outcome = outcome;
            this.deadlineMs = deadlineMs;
        }

        boolean isDue(long nowMs) {
            while (!awaited.isEmpty()
                    && (confirmed.contains(awaited.peek()) || !awaited.peek().isOpen(uncommitted.image()))) {
                awaited.remove();
            }
            return awaited.isEmpty() || nowMs >= deadlineMs;
        }

        /** Decides on the metadata as it is now. Returns false if that needs further handovers. */
        boolean attempt(long nowMs) {
            var image = uncommitted.image();
            try {
                var decision = decider.apply(image);
                var missing = neededBy(decision, image);
                missing.removeIf(confirmed::contains);
                if (!missing.isEmpty()) {
                    if (nowMs < deadlineMs) {
                        request(missing, image);
                        return false;
                    }
                    var first = missing.iterator().next();
                    warnings.accept("The leaders of " + missing.size() + " partitions, such as "
                            + image.topics().byId(first.topicId).name() + "-" + first.partition
                            + ", have not handed over within " + TIMEOUT_MS
                            + " ms. They are replaced anyway, so records with acks=1 may be lost");
                }
                outcome.decide.accept(now -> decision);
            } catch (RuntimeException e) {
                // Only this call fails, like any other whose decider throws.
                outcome.decide.accept(now -> {
                    throw e;
                });
            }
            withdraw(requested);
            return true;
        }

        private void request(Set<Handover> handovers, MetadataImage image) {
            requested.addAll(handovers);
            awaited.addAll(handovers);
            var records = handovers.stream()
                    .filter(handover -> !handover.isOpen(image))
                    .map(handover ->
                            new LeaderHandoverRecord().topicId(handover.topicId).partitionId(handover.partition))
                    .toList();
            uncommitted.add(Decision.divisible(records, null, null));
        }
    }
}
