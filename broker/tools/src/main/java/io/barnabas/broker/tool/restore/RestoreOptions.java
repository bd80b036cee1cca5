package io.barnabas.broker.tool.restore;

import java.util.Map;
import java.util.Optional;

import io.barnabas.protocol.Uuid;

/**
 * What the operator has said about a topic that is restored.
 *
 * @param newName another name than that of the stray logs
 * @param oldId chooses among the logs of several topics with one name; zero for those without an id
 * @param partitions how many the topic had; those without a stray log begin empty
 */
public record RestoreOptions(
        Optional<String> newName, Optional<Uuid> oldId, Optional<Integer> partitions, Map<String, String> configs) {}
