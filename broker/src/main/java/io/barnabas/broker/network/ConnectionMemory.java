package io.barnabas.broker.network;

/**
 * The memory that one kind of connections shares: those of clients, of other brokers, or of the controller.
 *
 * @param frames for what they receive
 * @param messages for their parsed requests
 * @param unsent for their responses
 */
record ConnectionMemory(RequestMemory frames, MessageMemory messages, UnsentResponses unsent) {}
