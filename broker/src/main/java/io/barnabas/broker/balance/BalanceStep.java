package io.barnabas.broker.balance;

import io.barnabas.metadata.controller.PlannedMove;
import io.barnabas.protocol.TopicPartition;

/**
 * A change that the rules ask of the controller.
 *
 * @param move the move that begins or is cancelled; null if another's move is cancelled
 * @param reason a sentence
 * @param faultyBroker the target that is the reason for a cancellation, or -1
 */
record BalanceStep(TopicPartition partition, PlannedMove request, OwnMove move, String reason, int faultyBroker) {}
