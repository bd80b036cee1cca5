package io.barnabas.broker.simulation.everything;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.barnabas.protocol.TopicIdPartition;

/** Counts the runs in which each pair of ingredients has met in one partition. Thread-safe. */
final class IngredientPairs {
    private static final List<Ingredient> ALL = List.of(Ingredient.values());

    private final List<Arisen> runs = new CopyOnWriteArrayList<>();

    /** Where the ingredients of one run have come about, while their checkers were on. */
    static final class Arisen {
        private final Set<Ingredient> everywhere = EnumSet.noneOf(Ingredient.class);
        private final Map<TopicIdPartition, Set<Ingredient>> byPartition = new HashMap<>();

        void everywhere(Ingredient ingredient) {
            everywhere.add(ingredient);
        }

        void in(TopicIdPartition partition, Ingredient ingredient) {
            byPartition
                    .computeIfAbsent(partition, first -> EnumSet.noneOf(Ingredient.class))
                    .add(ingredient);
        }

        private boolean meet(Ingredient one, Ingredient other) {
            return Stream.concat(Stream.of(everywhere), byPartition.values().stream())
                    .anyMatch(here ->
                            Stream.of(one, other).allMatch(each -> here.contains(each) || everywhere.contains(each)));
        }
    }

    void add(Arisen ofRun) {
        runs.add(ofRun);
    }

    private long count(Ingredient one, Ingredient other) {
        return runs.stream().filter(run -> run.meet(one, other)).count();
    }

    List<List<Ingredient>> missing() {
        return ALL.stream()
                .flatMap(one -> ALL.stream()
                        .filter(other -> one.compareTo(other) < 0 && count(one, other) == 0)
                        .map(other -> List.of(one, other)))
                .toList();
    }

    @Override
    public String toString() {
        var table = new StringBuilder(String.format("%-23s", "Pairs in " + runs.size() + " runs"));
        IntStream.rangeClosed(1, ALL.size()).forEach(column -> table.append(String.format("%4d", column)));
        for (int row = 0; row < ALL.size(); row++) {
            table.append(String.format("%n%2d %-20s", row + 1, ALL.get(row)));
            for (var other : ALL.subList(0, row + 1)) {
                table.append(String.format("%4d", count(ALL.get(row), other)));
            }
        }
        return table.toString();
    }
}
