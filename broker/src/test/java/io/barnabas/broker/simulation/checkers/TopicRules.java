package io.barnabas.broker.simulation.checkers;

/**
 * What the configs of a topic allow its brokers to forget.
 *
 * @param tombstoneMs {@code delete.retention.ms}
 * @param producerMs {@code producer.id.expiration.ms}
 */
public record TopicRules(boolean isCompacted, long tombstoneMs, long retentionMs, long producerMs) {
    public static final long FOR_EVER = Integer.MAX_VALUE;
    public static final TopicRules KEEPS_ALL = new TopicRules(false, FOR_EVER, FOR_EVER, FOR_EVER);
}
