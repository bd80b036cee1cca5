package io.barnabas.broker.coordinator.transaction;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import io.barnabas.broker.coordinator.Deadlines;
import io.barnabas.broker.coordinator.Deadlines.Deadline;
import io.barnabas.broker.coordinator.DecisionBuilder;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.pacing.ExponentialBackoff;

/**
 * Completes transactions that have been committed or aborted, but whose partitions do not all have a transaction marker
 * yet. Requests markers until every partition has one.
 *
 * <p>While markers are missing, other requests for the transactional id wait for a short time. Apache Kafka responds to
 * them with CONCURRENT_TRANSACTIONS at once, and its clients then try again after 20 to 100 ms.
 */
final class Endings {
    /** The longest wait of a request. In Apache Kafka, a Produce request waits as long. */
    private static final long MAX_WAIT_MS = 100;

    private static final ExponentialBackoff BACKOFF = new ExponentialBackoff(50, 1_000);

    private final Deadlines<Consumer<DecisionBuilder>> deadlines;
    private final BiConsumer<TransactionalId, DecisionBuilder> completed;
    private final Map<String, Ending> byId = new HashMap<>();

    /** @param completed called when all markers of a transaction are written */
    Endings(Deadlines<Consumer<DecisionBuilder>> deadlines, BiConsumer<TransactionalId, DecisionBuilder> completed) {
        this.deadlines = deadlines;
        this.completed = completed;
    }

    private final class Ending {
        private final TransactionalId id;
        private final ArrayDeque<Waiting> waiting = new ArrayDeque<>(2);
        private final Deadline<Consumer<DecisionBuilder>> patience;
        private final Deadline<Consumer<DecisionBuilder>> retry;
        private MarkersDue due;
        private int attempts;
        private long retryMs = BACKOFF.firstMs();

        private Ending(TransactionalId id) {
            this.id = id;
            this.patience = deadlines.timer(id.name(), this::giveUp);
            this.retry = deadlines.timer(id.name(), this::order);
        }

        private void order(DecisionBuilder builder) {
            due = new MarkersDue(id, ++attempts);
            builder.effect(due);
        }

        private void giveUp(DecisionBuilder builder) {
            while (!waiting.isEmpty() && waiting.peek().untilMs <= builder.steadyMs()) {
                waiting.poll().late.accept(builder);
            }
            if (!waiting.isEmpty()) {
                deadlines.schedule(patience, waiting.peek().untilMs);
            }
        }
    }

    /** A request that waits until all markers of the transaction are written. */
    private record Waiting(long untilMs, Consumer<DecisionBuilder> ended, Consumer<DecisionBuilder> late) {}

    /**
     * Requests the markers. Precondition: the id is in a "prepared" state, and its record is part of the decision or in
     * the log.
     */
    void begin(TransactionalId id, DecisionBuilder builder) {
        var ending = new Ending(id);
        byId.put(id.name(), ending);
        ending.order(builder);
    }

    /**
     * Lets a request wait.
     *
     * @param ended called when all markers are written
     * @param late called instead if that takes too long
     */
    void await(
            TransactionalId id,
            Consumer<DecisionBuilder> ended,
            Consumer<DecisionBuilder> late,
            DecisionBuilder builder) {
        var ending = byId.get(id.name());
        var waiting = new Waiting(builder.steadyMsIn(MAX_WAIT_MS), ended, late);
        ending.waiting.add(waiting);
        if (ending.waiting.size() == 1) {
            deadlines.schedule(ending.patience, waiting.untilMs);
        }
    }

    /** @param written the partitions that have their marker, or were deleted */
    void written(MarkersDue due, Collection<TopicPartition> written, DecisionBuilder builder) {
        var ending = byId.get(due.transactionalId());
        if (ending == null || ending.due != due) {
            return;
        }
        var id = ending.id;
        id.marked(written);
        if (id.partitions().isEmpty()) {
            byId.remove(id.name());
            deadlines.cancel(ending.patience);
            completed.accept(id, builder);
            List.copyOf(ending.waiting).forEach(waiting -> waiting.ended.accept(builder));
        } else {
            deadlines.schedule(ending.retry, builder.steadyMsIn(ending.retryMs));
            ending.retryMs = BACKOFF.after(ending.retryMs);
        }
    }
}
