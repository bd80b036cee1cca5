package io.barnabas.metadata.controller;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.metadata.image.TopicImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.metadata.NoOpRecord;
import io.barnabas.protocol.metadata.PartitionChangeRecord;

/**
 * Holds back decisions that delete replicas at once, until the remaining in-sync replicas have shown that they are alive
 * or have been fenced (decision 19). One may have lost its disk a moment ago. It refuses those that would leave
 * only damaged replicas. Only the controller's thread uses it.
 */
final class RemovalRollCalls {
    /** Together with a handover, it stays within the 30 s for which requests wait. */
    static final long TIMEOUT_MS = 18_000;

    private final UncommittedDecisions uncommitted;
    private final Sessions sessions;
    private final List<RollCall> waiting = new ArrayList<>();

    /** @param index only a heartbeat that was sent after the call can report this metadata index */
    private record RollCall(
            Set<Integer> brokers, long index, long deadlineMs, Runnable proceed, Consumer<ControllerException> fail) {}

    private record Removal(TopicImage topic, PartitionImage before, PartitionImage after) {}

    RemovalRollCalls(UncommittedDecisions uncommitted, Sessions sessions) {
        this.uncommitted = uncommitted;
        this.sessions = sessions;
    }

    /**
     * Uses one of the two callbacks, once.
     *
     * @param decider must have no side effects
     */
    <R> void await(
            Function<MetadataImage, Decision<R>> decider,
            Runnable proceed,
            Consumer<ControllerException> fail,
            long nowMs) {
        var image = uncommitted.image();
        Set<Integer> brokers;
        Optional<String> endangered = Optional.empty();
        try {
            var removals = image == null ? List.<Removal>of() : removalsIn(decider.apply(image), image);
            brokers = removals.stream()
                    .flatMap(removal -> removal.after.isr().stream())
                    .collect(Collectors.toCollection(TreeSet::new));
            endangered = removals.stream()
                    .filter(removal -> losesLastWholeReplica(removal, image))
                    .map(removal -> removal.topic.name() + "-" + removal.before.partition())
                    .findFirst();
        } catch (RuntimeException e) {
            // It throws again, where that is logged and answered.
            brokers = Set.of();
        }
        if (endangered.isPresent()) {
            fail.accept(new ControllerException(
                    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                    "Nothing was changed, because only damaged replicas of " + endangered.get()
                            + " would remain. Wait for their repair."));
        } else if (brokers.isEmpty()) {
            proceed.run();
        } else if (waiting.size() == LeaderHandovers.MAX_WAITING_CALLS) {
            fail.accept(new ControllerException(
                    ErrorCode.REQUEST_TIMED_OUT, waiting.size() + " requests are waiting to remove replicas already."));
        } else {
            waiting.add(new RollCall(brokers, image.index() + 1, nowMs + TIMEOUT_MS, proceed, fail));
            uncommitted.add(Decision.of(List.of(new NoOpRecord()), null));
        }
    }

    /** Ends the calls that need not wait any longer. */
    void resume(long nowMs) {
        for (var calls = waiting.iterator(); calls.hasNext() && !uncommitted.isFull(); ) {
            var call = calls.next();
            var cluster = uncommitted.image().cluster();
            call.brokers.removeIf(id -> !cluster.isActive(id) || sessions.hasReported(cluster.broker(id), call.index));
            if (call.brokers.isEmpty()) {
                calls.remove();
                call.proceed.run();
            } else if (nowMs >= call.deadlineMs) {
                calls.remove();
                call.fail.accept(new ControllerException(
                        ErrorCode.REQUEST_TIMED_OUT,
                        "Nothing was changed, because the brokers " + call.brokers
                                + " would keep replicas, and do not answer."));
            }
        }
    }

    /** Fails the waiting calls. They have changed nothing, so brokers repeat them at the next controller. */
    void forget(String reason) {
        var failure = new ControllerException(ErrorCode.NOT_CONTROLLER, "The change was not made: " + reason + ".");
        waiting.forEach(call -> call.fail.accept(failure));
        waiting.clear();
    }

    private boolean losesLastWholeReplica(Removal removal, MetadataImage image) {
        var id = new PartitionId(removal.topic.id(), removal.before.partition());
        Predicate<Integer> isDamaged = replica -> {
            var broker = image.cluster().broker(replica);
            return broker != null && sessions.damaged(broker).contains(id);
        };
        return removal.after.replicas().stream().allMatch(isDamaged)
                && !removal.before.isr().stream().allMatch(isDamaged);
    }

    private static List<Removal> removalsIn(Decision<?> decision, MetadataImage image) {
        var removals = new ArrayList<Removal>();
        for (var record : decision.records()) {
            if (record instanceof PartitionChangeRecord change && change.replicas() != null) {
                var topic = image.topics().byId(change.topicId());
                var partition = topic.partition(change.partitionId());
                if (!change.replicas().containsAll(partition.replicas())) {
                    removals.add(new Removal(topic, partition, partition.with(change)));
                }
            }
        }
        return removals;
    }
}
