package io.barnabas.broker.client.admin;

import java.util.List;
import java.util.SortedMap;

import io.barnabas.broker.text.Table;
import io.barnabas.broker.text.TerminalEscapes;
import io.barnabas.protocol.TopicPartition;

/**
 * A transaction that has not ended in all its partitions.
 *
 * @param transactionalId null unless a coordinator has named it
 * @param ageMs since it began or, if no coordinator tells that, since the timestamp of its last record; null if unknown
 * @param timeoutMs null unless a coordinator has told it
 * @param firstOffsets where its records begin. If a leader does not tell, this is the last stable offset
 */
public record UnfinishedTransaction(
        String transactionalId,
        long producerId,
        State state,
        Long ageMs,
        Integer timeoutMs,
        SortedMap<TopicPartition, Long> firstOffsets) {
    /** What will end a transaction. */
    public enum State {
        /** Its producer, or its timeout. */
        ONGOING,
        /** It is committed or aborted, and its coordinator still writes the markers. */
        ENDING,
        /** Nothing, because no coordinator knows it. */
        HANGING,
        /** The source of a migration, from which its records are copied. */
        COPIED,
        /** No coordinator has named it, but one is away or may hide it from this user. */
        UNKNOWN
    }

    /** For the middle of a sentence. */
    public String name() {
        return transactionalId == null
                ? "the transaction of producer " + producerId
                : "transaction " + TerminalEscapes.name(transactionalId);
    }

    /** The arguments of the command that aborts it, not quoted. They avoid an id that cannot be pasted. */
    public List<String> abortWords() {
        return transactionalId == null
                        || transactionalId.startsWith("-")
                        || !Table.visible(transactionalId).equals(transactionalId)
                ? List.of("transaction", "abort", "--producer-id", String.valueOf(producerId))
                : List.of("transaction", "abort", transactionalId);
    }
}
