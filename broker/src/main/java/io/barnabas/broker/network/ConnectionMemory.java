package io.barnabas.broker.network;

import io.barnabas.broker.network.memory.AppendBacklog;
import io.barnabas.broker.network.memory.MessageMemory;
import io.barnabas.broker.network.memory.RequestMemory;

/**
 * The memory that one kind of connections shares: those of clients, of other brokers, or of the controller.
 *
 * @param frames for what they receive
 * @param messages for their parsed requests
 * @param unsent for their responses
 * @param appends how much of the frames belongs to unanswered Produce requests
 */
record ConnectionMemory(RequestMemory frames, MessageMemory messages, UnsentResponses unsent, AppendBacklog appends) {
    ConnectionMemory(RequestMemory frames, MessageMemory messages, UnsentResponses unsent) {
        this(frames, messages, unsent, new AppendBacklog(frames));
    }
}
