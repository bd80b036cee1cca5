package io.barnabas.broker.balance;

import io.barnabas.broker.planner.PartitionMove;
import io.barnabas.metadata.image.MoveCause;
import io.barnabas.protocol.TopicPartition;

/**
 * A move that the controller has planned or begun.
 *
 * @param reason a sentence for the log and the page
 */
record OwnMove(MoveCause cause, PartitionMove move, String reason) {
    TopicPartition partition() {
        return move.partition();
    }
}
