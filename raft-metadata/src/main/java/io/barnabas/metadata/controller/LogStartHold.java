package io.barnabas.metadata.controller;

import java.util.function.LongSupplier;

import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AlterBackupRequest;
import io.barnabas.protocol.tier.BackupAction;

/**
 * Keeps the log starts of all tiered partitions where they are while one backup is made. It is not in the metadata: the
 * next controller knows no hold, and the backup then begins again. Only for the thread "controller".
 */
final class LogStartHold {
    private final LongSupplier clockMs;

    /** Null while there is no hold. */
    private Uuid id;

    private int broker;
    private long brokerEpoch;
    private long endMs;

    LogStartHold(LongSupplier clockMs) {
        this.clockMs = clockMs;
    }

    /** Once this is false, it stays so for that hold, because a log start may have moved. */
    boolean isHeld(MetadataImage image) {
        if (id != null
                && (clockMs.getAsLong() >= endMs
                        || !image.cluster().isActive(broker)
                        || BrokersDecider.staleness(image, broker, brokerEpoch) != null)) {
            id = null;
        }
        return id != null;
    }

    boolean isHeldBy(MetadataImage image, Uuid holdId) {
        return isHeld(image) && id.equals(holdId);
    }

    /** Returns false if another broker has the hold. A broker makes one backup at a time, so it replaces its own. */
    boolean take(MetadataImage image, AlterBackupRequest request) {
        if (isHeld(image) && broker != request.brokerId()) {
            return false;
        }
        if (!request.holdId().equals(id)) {
            id = request.holdId();
            broker = request.brokerId();
            brokerEpoch = request.brokerEpoch();
            endMs = clockMs.getAsLong() + BackupAction.HOLD_MS;
        }
        return true;
    }

    void release(Uuid holdId) {
        if (holdId.equals(id)) {
            id = null;
        }
    }

    void forget() {
        id = null;
    }
}
