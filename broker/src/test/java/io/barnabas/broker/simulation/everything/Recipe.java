package io.barnabas.broker.simulation.everything;

import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;

import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.protocol.TopicIdPartition;

/** The ingredients that a seed has turned on, and those of them that really came about in its run. */
final class Recipe {
    private static final long MAX_BUSY_MS = 30_000;

    private final EventQueue events;
    private final Focus focus;
    private final Set<Ingredient> chosen = EnumSet.noneOf(Ingredient.class);
    private final IngredientPairs.Arisen arisen = new IngredientPairs.Arisen();
    private final Set<Moment> ambushed = EnumSet.noneOf(Moment.class);
    private final long busyMs;
    private final int intensity;
    private int planned;

    Recipe(EventQueue events, Focus focus) {
        this.events = events;
        this.focus = focus;
        // With many ingredients, they meet. But many faults keep slow work, such as the expiry of tombstones, from its
        // end.
        double share = 0.4 + 0.5 * events.random().nextDouble();
        double shareOfFaults = 0.25 + 0.6 * events.random().nextDouble();
        for (var each : Ingredient.values()) {
            if (focus.includes(each) || events.chance(probability(each, share, shareOfFaults))) {
                chosen.add(each);
            }
        }
        if (!has(Ingredient.TIERING)) {
            chosen.remove(Ingredient.BACKUPS);
        }
        var only = System.getProperty("ingredients");
        if (only != null) {
            chosen.clear();
            Stream.of(only.split(",")).map(Ingredient::valueOf).forEach(chosen::add);
        }
        busyMs = has(Ingredient.BACKUPS)
                ? MAX_BUSY_MS
                : focus == Focus.LONE_FAULTS ? MAX_BUSY_MS / 10 : events.between(MAX_BUSY_MS / 3, MAX_BUSY_MS);
        intensity = has(Ingredient.BACKUPS) ? 1 : (int) events.between(1, 3);
    }

    private double probability(Ingredient ingredient, double share, double shareOfFaults) {
        if (focus == Focus.EVERYTHING) {
            return ingredient.isFault() ? shareOfFaults : share;
        }
        if (focus == Focus.LONE_FAULTS && ingredient.isFault()) {
            return 0;
        }
        return switch (ingredient) {
            case BACKUPS -> 0;
            case LONE_FAULTS -> 0.15;
            case TRANSACTIONS, COMPACTION, TIERING -> focus == Focus.REPLICATION ? 0.03 : 0.2;
            case AMBUSHES, CRASHES -> 0.8;
            case RESTORES, DAMAGED_FILES, DAMAGED_OBJECTS, STORE_OUTAGES, REASSIGNMENTS, RESTARTS -> 0.6;
            // These give less time to the others, or hide what they do.
            case LOST_NODES, JOBS, REPAIRS, UNCLEAN_ELECTIONS, ACLS, QUOTAS, OLD_FEATURE_LEVELS, FSYNC -> 0.2;
            default -> ingredient.hasClients() ? 0.06 : ingredient.isFault() ? shareOfFaults : 0.4;
        };
    }

    /** How long the load, the operations and the faults last. */
    long busyMs() {
        return busyMs;
    }

    /** By how much the usual number of each fault is multiplied. */
    int intensity() {
        return intensity;
    }

    Focus focus() {
        return focus;
    }

    Set<Ingredient> chosen() {
        return chosen;
    }

    boolean has(Ingredient ingredient) {
        return chosen.contains(ingredient);
    }

    void arose(Ingredient ingredient) {
        if (has(ingredient)) {
            arisen.everywhere(ingredient);
        }
    }

    /** For an ingredient that meets only what is in the same partition. */
    void arose(Ingredient ingredient, TopicIdPartition partition) {
        if (has(ingredient)) {
            arisen.in(partition, ingredient);
        }
    }

    IngredientPairs.Arisen arisen() {
        return arisen;
    }

    /** The moments at which a fault has struck. */
    Set<Moment> ambushed() {
        return ambushed;
    }

    /** If the ingredient is on, plans an action for at least one random moment. */
    void plan(Ingredient ingredient, int maxTimes, Runnable action) {
        for (long i = has(ingredient) ? events.between(1, maxTimes) : 0; i > 0; i--) {
            later(events.between(0, busyMs), action);
        }
    }

    void later(long delayMs, Runnable action) {
        planned++;
        events.afterMs(delayMs, () -> {
            planned--;
            action.run();
        });
    }

    /** Whether all that was planned has happened. */
    boolean isOver() {
        return planned == 0;
    }

    @Override
    public String toString() {
        return focus + " for " + busyMs + " ms: " + chosen;
    }
}
