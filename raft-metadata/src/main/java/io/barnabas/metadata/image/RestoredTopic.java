package io.barnabas.metadata.image;

import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.RestoredTopicRecord;

/** Where a topic came from that was restored from a backup. {@code RestoredTopicRecord} describes the fields. */
public record RestoredTopic(
        String backupKey,
        Uuid sourceTopicId,
        boolean wholeCluster,
        boolean hasOffsets,
        boolean finished,
        long usersIndex) {
    /** The {@link #usersIndex} of a restore without users. */
    public static final long NO_USERS = -1;

    static RestoredTopic of(RestoredTopicRecord record) {
        return new RestoredTopic(
                record.backupKey(),
                record.sourceTopicId(),
                record.wholeCluster(),
                record.hasOffsets(),
                record.finished(),
                record.usersIndex());
    }

    public boolean isFrom(String key, Uuid topicId) {
        return backupKey.equals(key) && sourceTopicId.equals(topicId);
    }

    public RestoredTopicRecord toRecord(Uuid topicId) {
        return new RestoredTopicRecord()
                .topicId(topicId)
                .backupKey(backupKey)
                .sourceTopicId(sourceTopicId)
                .wholeCluster(wholeCluster)
                .hasOffsets(hasOffsets)
                .finished(finished)
                .usersIndex(usersIndex);
    }
}
