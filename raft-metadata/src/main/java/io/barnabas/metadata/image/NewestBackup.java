package io.barnabas.metadata.image;

import io.barnabas.protocol.metadata.BackupRecord;

/** The last backup that the cluster has completed. {@code BackupRecord} describes the fields. */
public record NewestBackup(long timeMs, String key, long metadataIndex, boolean withUsers) {
    static NewestBackup of(BackupRecord record) {
        return new NewestBackup(record.timeMs(), record.key(), record.metadataIndex(), record.withUsers());
    }

    public BackupRecord toRecord() {
        return new BackupRecord()
                .timeMs(timeMs)
                .key(key)
                .metadataIndex(metadataIndex)
                .withUsers(withUsers);
    }
}
