package io.barnabas.broker.partition;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.log.Obstacle;

/**
 * A log whose retention or compaction does not get on.
 *
 * @param sinceMs when this broker first found the obstacle
 */
public record LogStall(TopicPartition partition, Work work, Obstacle obstacle, long sinceMs) {
    /** The work that is stuck. */
    public enum Work {
        RETENTION("retention"),
        COMPACTION("compaction");

        private final String id;

        Work(String id) {
            this.id = id;
        }

        /** The name in metrics and reports. */
        public String id() {
            return id;
        }
    }
}
