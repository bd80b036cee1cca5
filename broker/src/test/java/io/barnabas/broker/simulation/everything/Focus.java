package io.barnabas.broker.simulation.everything;

import java.util.List;
import java.util.Set;

/**
 * The features that a seed is about. A run with few clients takes a fraction of the time, and can spend it on faults. The
 * seeds take these in turns.
 */
enum Focus {
    REPLICATION,
    /** One fault of each kind, one after the other. */
    LONE_FAULTS(Ingredient.LONE_FAULTS),
    TRANSACTIONS(Ingredient.TRANSACTIONS),
    COMPACTION(Ingredient.COMPACTION),
    /** What every Kafka Streams application with state and exactly-once has. */
    COMPACTED_TRANSACTIONS(Ingredient.TRANSACTIONS, Ingredient.COMPACTION),
    GROUPS(Ingredient.CLASSIC_GROUPS, Ingredient.CONSUMER_GROUPS, Ingredient.STREAMS_GROUPS),
    SHARE_GROUPS(Ingredient.SHARE_GROUPS),
    TIERING(Ingredient.TIERING),
    BACKUPS(Ingredient.TIERING, Ingredient.BACKUPS),
    SCHEMAS(Ingredient.SCHEMAS),
    /** Each feature is as likely as the others, and most meet. */
    EVERYTHING;

    private static final List<Focus> TURNS = List.of(
            EVERYTHING,
            REPLICATION,
            COMPACTED_TRANSACTIONS,
            GROUPS,
            REPLICATION,
            TIERING,
            SHARE_GROUPS,
            LONE_FAULTS,
            TRANSACTIONS,
            SCHEMAS,
            REPLICATION,
            COMPACTION,
            BACKUPS,
            REPLICATION,
            GROUPS,
            TRANSACTIONS,
            REPLICATION,
            TIERING,
            COMPACTED_TRANSACTIONS,
            REPLICATION,
            REPLICATION);

    @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable.
    private final Set<Ingredient> features;

    Focus(Ingredient... features) {
        this.features = Set.of(features);
    }

    static Focus ofSeed(long seed) {
        return TURNS.get(Math.floorMod(seed, TURNS.size()));
    }

    boolean includes(Ingredient ingredient) {
        return features.contains(ingredient);
    }
}
