package io.barnabas.metadata.controller.decision;

import java.util.List;
import java.util.Map;

/** A change that the operator's policy must accept, in the terms of Kafka's interfaces. */
public sealed interface PolicyQuestion {
    String name();

    /** Either the two numbers or the assignments are null. */
    record OfTopic(
            String name,
            Integer partitions,
            Short replicationFactor,
            Map<Integer, List<Integer>> assignments,
            Map<String, String> configs)
            implements PolicyQuestion {}

    /** Has the new values. A null value removes its key. */
    record OfConfigs(byte resourceType, String name, Map<String, String> changed) implements PolicyQuestion {}
}
