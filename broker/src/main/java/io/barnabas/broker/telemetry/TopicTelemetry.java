package io.barnabas.broker.telemetry;

import java.util.concurrent.atomic.LongAdder;

import io.barnabas.protocol.ErrorCode;

/** Counters of one topic (kafka.server:type=BrokerTopicMetrics). Any thread, lock-free. */
public final class TopicTelemetry {

    /** The counters, with Kafka's names. */
    enum Count {
        MESSAGES_IN("MessagesInPerSec", "messages"),
        BYTES_IN("BytesInPerSec", "bytes"),
        BYTES_OUT("BytesOutPerSec", "bytes"),
        BYTES_REJECTED("BytesRejectedPerSec", "bytes"),
        PRODUCE_REQUESTS("TotalProduceRequestsPerSec", "requests"),
        FETCH_REQUESTS("TotalFetchRequestsPerSec", "requests"),
        FAILED_PRODUCE_REQUESTS("FailedProduceRequestsPerSec", "requests"),
        FAILED_FETCH_REQUESTS("FailedFetchRequestsPerSec", "requests"),
        SHARE_FETCH_REQUESTS("TotalShareFetchRequestsPerSec", "requests"),
        FAILED_SHARE_FETCH_REQUESTS("FailedShareFetchRequestsPerSec", "requests"),
        SHARE_ACKNOWLEDGEMENTS("TotalShareAcknowledgementRequestsPerSec", "requests"),
        FAILED_SHARE_ACKNOWLEDGEMENTS("FailedShareAcknowledgementRequestsPerSec", "requests"),
        REPLICATION_BYTES_IN("ReplicationBytesInPerSec", "bytes"),
        REPLICATION_BYTES_OUT("ReplicationBytesOutPerSec", "bytes"),
        REASSIGNMENT_BYTES_IN("ReassignmentBytesInPerSec", "bytes"),
        REASSIGNMENT_BYTES_OUT("ReassignmentBytesOutPerSec", "bytes"),
        NO_KEY_IN_COMPACTED("NoKeyCompactedTopicRecordsPerSec", "requests"),
        INVALID_CRC("InvalidMessageCrcRecordsPerSec", "requests"),
        INVALID_OFFSET_OR_SEQUENCE("InvalidOffsetOrSequenceRecordsPerSec", "requests");

        private final KafkaMetric metric;

        Count(String name, String eventType) {
            metric = BeanType.server("BrokerTopicMetrics", "topic")
                    .meter(name, eventType, "By topic, and without a label for all topics together");
        }

        /** Most topics have no share group, so they get such a series only when it has counted. */
        boolean isOfShareGroups() {
            return metric.name().contains("Share");
        }

        /** Kafka has only the total of replication, so dashboards add up all of its series. */
        boolean isByTopic() {
            return this != REPLICATION_BYTES_IN
                    && this != REPLICATION_BYTES_OUT
                    && this != REASSIGNMENT_BYTES_IN
                    && this != REASSIGNMENT_BYTES_OUT;
        }

        KafkaMetric metric() {
            return metric;
        }
    }

    private static final Count[] COUNTS = Count.values();

    private final String topic;
    private final LongAdder[] adders = new LongAdder[COUNTS.length];

    TopicTelemetry(String topic) {
        this.topic = topic;
        for (var i = 0; i < adders.length; i++) {
            adders[i] = new LongAdder();
        }
    }

    /** Counts one appended partition of a produce request. */
    public void appended(long records, long sizeBytes) {
        add(Count.MESSAGES_IN, records);
        add(Count.BYTES_IN, sizeBytes);
        add(Count.PRODUCE_REQUESTS, 1);
    }

    /** Counts one refused partition of a produce request. As in Kafka, only too large a batch has rejected bytes. */
    public void appendFailed(ErrorCode error, long sizeBytes) {
        add(Count.BYTES_REJECTED, error == ErrorCode.MESSAGE_TOO_LARGE ? sizeBytes : 0);
        add(Count.PRODUCE_REQUESTS, 1);
        add(Count.FAILED_PRODUCE_REQUESTS, isLeaderChange(error) ? 0 : 1);
    }

    /** Every rolling restart causes these errors, and must not fire the alerts on failed requests. */
    private static boolean isLeaderChange(ErrorCode error) {
        return error == ErrorCode.NOT_LEADER_OR_FOLLOWER
                || error == ErrorCode.FENCED_LEADER_EPOCH
                || error == ErrorCode.UNKNOWN_LEADER_EPOCH;
    }

    /** Counts one partition in the response to a consumer's fetch. */
    public void fetched(long sizeBytes) {
        add(Count.BYTES_OUT, sizeBytes);
        add(Count.FETCH_REQUESTS, 1);
    }

    /** Counts partitions of a Fetch request that had no records. */
    public void fetchedNothing(int partitions) {
        add(Count.FETCH_REQUESTS, partitions);
    }

    public void fetchFailed(ErrorCode error) {
        add(Count.FETCH_REQUESTS, 1);
        add(Count.FAILED_FETCH_REQUESTS, isLeaderChange(error) ? 0 : 1);
    }

    /** Counts one partition of a ShareFetch request. */
    public void shareFetched(long sizeBytes, boolean failed) {
        add(Count.BYTES_OUT, sizeBytes);
        add(Count.SHARE_FETCH_REQUESTS, 1);
        add(Count.FAILED_SHARE_FETCH_REQUESTS, failed ? 1 : 0);
    }

    /** Counts the acknowledgements of one request for one partition. */
    public void shareAcknowledged(boolean failed) {
        add(Count.SHARE_ACKNOWLEDGEMENTS, 1);
        add(Count.FAILED_SHARE_ACKNOWLEDGEMENTS, failed ? 1 : 0);
    }

    public void replicatedIn(long sizeBytes) {
        add(Count.REPLICATION_BYTES_IN, sizeBytes);
    }

    public void replicatedOut(long sizeBytes) {
        add(Count.REPLICATION_BYTES_OUT, sizeBytes);
    }

    /** Bytes for a replica that a reassignment adds. They count as replication too. */
    public void reassignedIn(long sizeBytes) {
        add(Count.REASSIGNMENT_BYTES_IN, sizeBytes);
    }

    public void reassignedOut(long sizeBytes) {
        add(Count.REASSIGNMENT_BYTES_OUT, sizeBytes);
    }

    /** Counts records that were refused because they have no key, which a compacted topic requires. */
    public void recordsWithoutKey(long records) {
        add(Count.NO_KEY_IN_COMPACTED, records);
    }

    /** Counts a batch that was refused because of its checksum. */
    public void invalidCrc() {
        add(Count.INVALID_CRC, 1);
    }

    /** Counts a batch that was refused because of its offsets or its sequence number. */
    public void invalidOffsetOrSequence() {
        add(Count.INVALID_OFFSET_OR_SEQUENCE, 1);
    }

    String topic() {
        return topic;
    }

    long value(Count count) {
        return adders[count.ordinal()].sum();
    }

    void addAll(TopicTelemetry other) {
        for (var count : COUNTS) {
            add(count, other.value(count));
        }
    }

    private void add(Count count, long amount) {
        adders[count.ordinal()].add(amount);
    }
}
