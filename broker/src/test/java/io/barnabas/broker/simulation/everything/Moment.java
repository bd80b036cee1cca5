package io.barnabas.broker.simulation.everything;

import java.nio.file.Path;
import java.util.Optional;

import io.barnabas.broker.partition.DiskWatch;
import io.barnabas.protocol.message.ApiKey;

/** A step in the work of a node that lasts too briefly for a fault at a random time to hit it. */
enum Moment {
    // The committed metadata has changed.
    ELECTION,
    ISR_SHRINK,
    ISR_EXPANSION,
    REASSIGNMENT(Ingredient.REASSIGNMENTS),

    // A request is on its way.
    REGISTRATION,
    ISR_REQUEST,
    WRITE,
    DELETION_OF_TOPIC(Ingredient.RECREATED_TOPICS),
    END_OF_TRANSACTION(Ingredient.TRANSACTIONS),
    MARKERS(Ingredient.TRANSACTIONS),
    OFFSET_COMMIT(Ingredient.CONSUMER_GROUPS),
    REBALANCE(Ingredient.CLASSIC_GROUPS),
    SHARE_ACKNOWLEDGEMENT(Ingredient.SHARE_GROUPS),

    // A node uses its disk or the store.
    APPEND,
    NEW_SEGMENT,
    FSYNC,
    TRUNCATION,
    CHECKPOINT,
    REMOVAL_OF_FILES,
    SWAP_OF_SEGMENTS(Ingredient.COMPACTION),
    UPLOAD(Ingredient.TIERING);

    /** Null if any run has this moment. */
    private final Ingredient needed;

    Moment() {
        this(null);
    }

    Moment(Ingredient needed) {
        this.needed = needed;
    }

    boolean canArise(Recipe recipe) {
        return needed == null || recipe.has(needed);
    }

    /** Whether it belongs to a feature that few runs have. */
    boolean isSpecial() {
        return needed != null;
    }

    static Optional<Moment> of(ApiKey api) {
        return Optional.ofNullable(
                switch (api) {
                    case BROKER_REGISTRATION -> REGISTRATION;
                    case ALTER_PARTITION -> ISR_REQUEST;
                    case PRODUCE -> WRITE;
                    case DELETE_TOPICS -> DELETION_OF_TOPIC;
                    case END_TXN -> END_OF_TRANSACTION;
                    case WRITE_TXN_MARKERS -> MARKERS;
                    case OFFSET_COMMIT -> OFFSET_COMMIT;
                    case SYNC_GROUP -> REBALANCE;
                    case SHARE_ACKNOWLEDGE, WRITE_SHARE_GROUP_STATE -> SHARE_ACKNOWLEDGEMENT;
                    default -> null;
                });
    }

    static Optional<Moment> of(String diskOperation, Path path) {
        var name = String.valueOf(path.getFileName());
        if (name.equals(DiskWatch.PROBE_FILE)) {
            return Optional.empty();
        }
        if (name.endsWith(".cleaned") || name.endsWith(".swap")) {
            return diskOperation.equals("rename") ? Optional.of(SWAP_OF_SEGMENTS) : Optional.empty();
        }
        if (name.contains("checkpoint") || name.contains(".snapshot")) {
            return Optional.of(CHECKPOINT);
        }
        return Optional.ofNullable(
                switch (diskOperation) {
                    case "write" -> APPEND;
                    case "create" -> name.endsWith(".log") ? NEW_SEGMENT : null;
                    case "force" -> FSYNC;
                    case "truncate" -> TRUNCATION;
                    case "rename", "delete" -> REMOVAL_OF_FILES;
                    default -> null;
                });
    }
}
