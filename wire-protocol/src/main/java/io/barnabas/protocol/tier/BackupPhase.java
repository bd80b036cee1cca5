package io.barnabas.protocol.tier;

/** How far a backup or a restore is. The codes are the ordinals, so new constants come last. */
public enum BackupPhase {
    PLANNING,
    PLANNED,
    WORKING,
    DONE
}
