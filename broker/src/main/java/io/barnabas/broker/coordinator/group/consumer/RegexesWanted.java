package io.barnabas.broker.coordinator.group.consumer;

import java.util.List;

import io.barnabas.broker.coordinator.Effect;
import io.barnabas.broker.coordinator.group.state.Caller;
import io.barnabas.broker.coordinator.group.topics.Topics;

/**
 * A consumer group must know which topics its regular expressions match. The answer goes to {@link
 * ConsumerGroupProtocol#resolve}.
 *
 * @param caller the client whose heartbeat caused this. Only topics that it may see count. As in Kafka, the other
 *     members get the same topics
 */
public record RegexesWanted(String groupId, List<String> regexes, Topics topics, Caller caller) implements Effect {}
