package io.barnabas.metadata.controller.decision;

import java.util.List;

import io.barnabas.protocol.wire.ApiMessage;

/**
 * The result of a decider: the records to commit, and the response to send once they are committed.
 *
 * @param records empty if nothing changes
 * @param note a line for the log; null if there is nothing to log
 * @param divisible whether the records may be committed in several batches, in their order. Since the controller may
 *     fail between two batches, the metadata must then be valid after each record. Otherwise all records are committed
 *     together or not at all
 */
public record Decision<R>(List<? extends ApiMessage> records, R response, String note, boolean divisible) {
    /** Maximum number of records of an indivisible decision. A client's request that needs more is refused. */
    public static final int MAX_RECORDS = 10_000;

    public Decision(List<? extends ApiMessage> records, R response, String note) {
        this(records, response, note, false);
    }

    public static <R> Decision<R> divisible(List<? extends ApiMessage> records, R response, String note) {
        return new Decision<>(records, response, note, true);
    }

    public static <R> Decision<R> nothing(R response) {
        return new Decision<>(List.of(), response, null);
    }

    public static <R> Decision<R> refused(R response, String note) {
        return new Decision<>(List.of(), response, note);
    }

    public static <R> Decision<R> of(List<? extends ApiMessage> records, R response) {
        return new Decision<>(records, response, null);
    }
}
