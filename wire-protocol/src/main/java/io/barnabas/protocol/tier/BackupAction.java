package io.barnabas.protocol.tier;

/** What an AlterBackup request asks of the controller. The codes are the ordinals, so new constants come last. */
public enum BackupAction {
    /** Changes nothing. The answer tells how far the metadata is committed. */
    NONE,
    HOLD,
    CHECK_HOLD,
    RELEASE,
    COMMIT,
    RESTORE_TOPICS,
    RESTORE_SETTINGS,
    NOTE_OFFSETS,
    NOTE_FINISHED;

    /** A hold ends by itself after this time, so that a backup that hangs cannot stop retention. */
    public static final long HOLD_MS = 300_000;
}
