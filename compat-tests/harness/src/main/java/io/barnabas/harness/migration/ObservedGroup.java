package io.barnabas.harness.migration;

/** A group that reads the committed records of one topic from its start. */
public record ObservedGroup(String name, String topic, boolean isShareGroup) {}
