package io.barnabas.broker.coordinator.group.share;

import java.util.function.Function;

import io.barnabas.broker.coordinator.group.state.ConsumerGroupConfig.Pace;

/**
 * The broker's settings for share groups.
 *
 * @param maxSize {@code group.share.max.size}, in members
 * @param pace returns the timeouts and intervals of a group, by group id
 */
public record ShareGroupConfig(int maxSize, Function<String, Pace> pace) {}
