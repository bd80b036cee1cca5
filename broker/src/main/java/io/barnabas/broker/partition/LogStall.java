package io.barnabas.broker.partition;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.log.Obstacle;

/**
 * A log whose retention, compaction or truncation does not get on.
 *
 * @param sinceMs when this broker first found the obstacle
 */
public record LogStall(TopicPartition partition, Work work, Obstacle obstacle, long sinceMs) {
    /** The work that is stuck. */
    public enum Work {
        RETENTION("retention"),
        COMPACTION("compaction"),
        /** A follower must remove records that its leader lacks, before it can copy again. */
        TRUNCATION("truncation");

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
