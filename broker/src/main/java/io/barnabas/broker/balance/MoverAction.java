package io.barnabas.broker.balance;

import java.util.List;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.wire.ApiMessage;

/** What the rules ask of the controller next. */
sealed interface MoverAction {
    MoverAction NONE = new Reassign(List.of());

    /** Begins or cancels moves. */
    record Reassign(List<BalanceStep> steps) implements MoverAction {}

    /** Changes the job or the records of moves, and forgets those that have ended in these ways. */
    record StoreRecords(List<ApiMessage> records, List<OwnMove> finished, List<OwnMove> cancelled)
            implements MoverAction {
        StoreRecords(List<ApiMessage> records) {
            this(records, List.of(), List.of());
        }
    }

    record ElectPreferred(List<TopicPartition> partitions) implements MoverAction {}

    record SetMinInsyncReplicas(String topic, int value) implements MoverAction {}

    record CancelJob(String reason) implements MoverAction {}
}
