package io.barnabas.broker.handler.data;

import java.util.Objects;

import io.barnabas.broker.partition.Partition;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.FetchRequest.FetchPartition;
import io.barnabas.protocol.message.FetchRequest.FetchTopic;

/**
 * One partition that a client fetches, with the offsets from the last response to the client. If it belongs to a
 * session, that session guards it; otherwise only one request uses it.
 */
final class FetchTarget {
    private final Key key;
    private String topic;
    private long offset;
    private long logStartOffset;
    private int maxBytes;
    private int leaderEpoch;
    private int lastFetchedEpoch;
    /** How far the follower's high watermark is below its offset. A long would make each target 8 bytes larger. */
    private int uncommitted;
    /** Null unless the target belongs to a session. */
    private ChangedPartitions.Watch watch;

    /** That of the replica; null until one was found. */
    private TopicPartition name;

    private FetchedPartition atEnd;

    private long sentHighWatermark = -1;
    private long sentLogStartOffset = -1;

    FetchTarget(Key key, String topic) {
        this.key = key;
        this.topic = topic;
    }

    /** Updates this target with the latest request of the client. */
    FetchTarget asked(FetchPartition partition) {
        offset = partition.fetchOffset();
        logStartOffset = partition.logStartOffset();
        maxBytes = partition.partitionMaxBytes();
        if (leaderEpoch != partition.currentLeaderEpoch()) {
            // A follower forgets the high watermark when the leader epoch changes, so it must be sent again.
            leaderEpoch = partition.currentLeaderEpoch();
            sentHighWatermark = -1;
        }
        lastFetchedEpoch = partition.lastFetchedEpoch();
        uncommitted = uncommittedIn(partition);
        return this;
    }

    /** Whether {@link #asked} would change nothing. */
    boolean isAsked(FetchPartition partition) {
        return offset == partition.fetchOffset()
                && logStartOffset == partition.logStartOffset()
                && maxBytes == partition.partitionMaxBytes()
                && leaderEpoch == partition.currentLeaderEpoch()
                && lastFetchedEpoch == partition.lastFetchedEpoch()
                && uncommitted == uncommittedIn(partition);
    }

    private static int uncommittedIn(FetchPartition partition) {
        long highWatermark = Math.max(0, partition.highWatermark());
        return highWatermark >= partition.fetchOffset()
                ? 0
                : (int) Math.min(Integer.MAX_VALUE, partition.fetchOffset() - highWatermark);
    }

    Key key() {
        return key;
    }

    ChangedPartitions.Watch watch() {
        return watch;
    }

    void watch(ChangedPartitions.Watch newWatch) {
        watch = newWatch;
        atEnd = null;
    }

    /** What an earlier pass of this request has found at the end of the log; null if there is none. */
    FetchedPartition atEnd() {
        return atEnd;
    }

    /** A session sets null when the request ends, because the result would keep a deleted replica in memory. */
    void atEnd(FetchedPartition fetched) {
        atEnd = fetched;
    }

    /** The log of this replica is about to be read. */
    void found(Partition replica) {
        name = replica.name();
        if (watch != null) {
            watch.follow(replica.waiters());
        }
    }

    Uuid topicId() {
        return key.topicId;
    }

    /** Null while the topic id is unknown. */
    String topic() {
        return topic;
    }

    void topic(String topic) {
        this.topic = topic;
    }

    int partition() {
        return key.partition;
    }

    /** Precondition: the topic is known. */
    TopicPartition name() {
        return name != null ? name : new TopicPartition(topic, key.partition);
    }

    long offset() {
        return offset;
    }

    /** The log start offset of a follower; -1 for consumers. */
    long logStartOffset() {
        return logStartOffset;
    }

    int maxBytes() {
        return maxBytes;
    }

    /** -1 if the client gave none. */
    int leaderEpoch() {
        return leaderEpoch;
    }

    /** -1 if the request has none; only followers send it. */
    int lastFetchedEpoch() {
        return lastFetchedEpoch;
    }

    /** The follower's own high watermark; its offset if the request has none. */
    long knownHighWatermark() {
        return offset - uncommitted;
    }

    /** Whether the log start offset has changed since the last response that had it. */
    boolean hasOldLogStart(FetchedPartition fetched) {
        return sentLogStartOffset >= 0 && sentLogStartOffset != fetched.logStartOffset();
    }

    /** Whether an incremental response must contain the partition. */
    boolean isNews(FetchedPartition fetched) {
        return fetched.sizeBytes() > 0
                || fetched.failed()
                || fetched.diverges()
                || fetched.redirects()
                || sentHighWatermark != fetched.highWatermark()
                || sentLogStartOffset != fetched.logStartOffset();
    }

    /** Like {@link #isNews}, but remembers the offsets in this response. */
    boolean mustContain(FetchedPartition fetched) {
        boolean mustContain = isNews(fetched);
        sentHighWatermark = fetched.highWatermark();
        sentLogStartOffset = fetched.logStartOffset();
        if (fetched.failed() || fetched.diverges()) {
            // Include the partition in the next response, too: the error may have been resolved by then, and a follower
            // ignores the high watermark while its log diverges.
            sentHighWatermark = -1;
        }
        return mustContain;
    }

    /**
     * Identifies the partition within a session.
     *
     * @param topicId ZERO below v13
     * @param topic null from v13 on
     */
    record Key(Uuid topicId, String topic, int partition) implements Comparable<Key> {
        static Key of(boolean usesTopicIds, Uuid id, String name, int partition) {
            return usesTopicIds ? new Key(id, null, partition) : new Key(Uuid.ZERO, name, partition);
        }

        /** Whether {@link #of} would return an equal key. */
        boolean is(boolean usesTopicIds, FetchTopic asked, int number) {
            return partition == number
                    && (usesTopicIds
                            ? topic == null && topicId.equals(asked.topicId())
                            : asked.topic().equals(topic));
        }

        /** Keeps a hash map fast if a client sends partitions with equal hash codes. */
        @Override
        public int compareTo(Key other) {
            int order = topicId.compareTo(other.topicId);
            if (order == 0) {
                order = Objects.toString(topic, "").compareTo(Objects.toString(other.topic, ""));
            }
            return order != 0 ? order : Integer.compare(partition, other.partition);
        }

        // Written by hand, because the generated method would slow down the first request (see TopicPartition).
        @Override
        public boolean equals(Object other) {
            return other instanceof Key that
                    && partition == that.partition
                    && topicId.equals(that.topicId)
                    && Objects.equals(topic, that.topic);
        }

        @Override
        public int hashCode() {
            return 31 * (31 * topicId.hashCode() + Objects.hashCode(topic)) + partition;
        }
    }
}
