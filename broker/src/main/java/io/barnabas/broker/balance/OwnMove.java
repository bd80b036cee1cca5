package io.barnabas.broker.balance;

import io.barnabas.broker.client.balance.Move;
import io.barnabas.protocol.TopicPartition;

/**
 * A move that this controller has planned.
 *
 * @param reason a sentence for the log and the page
 */
record OwnMove(Cause cause, Move move, String reason) {
    TopicPartition partition() {
        return new TopicPartition(move.topic(), move.index());
    }
}
