package io.barnabas.compat.bench;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.barnabas.compat.cluster.Product;

/** Collects one value per figure, product and round, and prints medians, their ratio and its spread. */
final class Figures {
    private final Map<String, Map<Product, List<Double>>> values = new LinkedHashMap<>();
    private final Map<String, List<Double>> floors = new HashMap<>();
    private final Set<String> warnings = new TreeSet<>();
    private final Product baseline;
    private final String title;

    /** @param baseline the product that Barnabas is compared with */
    Figures(Product baseline) {
        this(baseline, baseline == Product.APACHE_KAFKA ? "Kafka" : "other build");
    }

    /** @param title heads the column of the baseline */
    Figures(Product baseline, String title) {
        this.baseline = baseline;
        this.title = title;
    }

    /** The figures that a third product has too, compared with that one. */
    Figures against(Product peer) {
        var compared = new Figures(peer);
        compared.values.putAll(values);
        compared.values.values().removeIf(of -> !of.containsKey(peer));
        return compared;
    }

    /** @param figure name of the figure, with the unit at the end */
    void add(String figure, Product product, double value) {
        values.computeIfAbsent(figure, key -> new EnumMap<>(Product.class))
                .computeIfAbsent(product, key -> new ArrayList<>())
                .add(value);
    }

    /** Adds the value that the {@link Floor} has for a figure. */
    void addFloor(String figure, double value) {
        floors.computeIfAbsent(figure, key -> new ArrayList<>()).add(value);
    }

    /** Adds a line below the table, once. */
    void warn(String warning) {
        warnings.add(warning);
    }

    static double median(List<Double> values) {
        var sorted = values.stream().sorted().toList();
        int middle = sorted.size() / 2;
        return sorted.size() % 2 == 1 ? sorted.get(middle) : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
    }

    boolean isEmpty() {
        return values.isEmpty();
    }

    /** Returns one line per figure, in the order in which they were added. */
    String table() {
        var text = new StringBuilder(String.format(
                Locale.ROOT,
                "%-76s %11s %11s %6s %14s %9s%n",
                "figure",
                title,
                "Barnabas",
                "ratio",
                "in the rounds",
                "floor"));
        values.forEach((figure, of) -> {
            if (of.containsKey(baseline) && of.containsKey(Product.BARNABAS)) {
                var other = of.get(baseline);
                var ours = of.get(Product.BARNABAS);
                text.append(String.format(
                        Locale.ROOT,
                        "%-76s %11.3f %11.3f %6.2f %14s %9s%n",
                        figure,
                        median(other),
                        median(ours),
                        median(ours) / median(other),
                        spread(other, ours),
                        floors.containsKey(figure)
                                ? String.format(Locale.ROOT, "%.3f", median(floors.get(figure)))
                                : ""));
            } else if (of.containsKey(Product.BARNABAS)) {
                text.append(withoutPeer(figure, of.get(Product.BARNABAS)));
            }
        });
        warnings.forEach(warning -> text.append("Warning: ").append(warning).append('\n'));
        return text.toString();
    }

    /** Has the lowest and the highest value in place of the ratios. */
    private static String withoutPeer(String figure, List<Double> ours) {
        var range = String.format(Locale.ROOT, "%.2f to %.2f", Collections.min(ours), Collections.max(ours));
        return String.format(Locale.ROOT, "%-76s %11s %11.3f %6s %14s%n", figure, "", median(ours), "", range);
    }

    /** The lowest and the highest ratio of one round. If one side lacks a round, the pairs are not known. */
    private static String spread(List<Double> other, List<Double> ours) {
        var ratios = IntStream.range(0, Math.min(other.size(), ours.size()))
                .mapToDouble(round -> ours.get(round) / other.get(round))
                .summaryStatistics();
        return ratios.getCount() < 2 || other.size() != ours.size()
                ? ""
                : String.format(Locale.ROOT, "%.2f to %.2f", ratios.getMin(), ratios.getMax());
    }

    ObjectNode json() {
        var root = new ObjectMapper().createObjectNode();
        values.forEach((figure, of) -> {
            var node = root.putObject(figure);
            of.forEach((product, rounds) -> {
                var array = node.putArray(product.name());
                rounds.forEach(array::add);
            });
            if (floors.containsKey(figure)) {
                floors.get(figure).forEach(node.putArray("FLOOR")::add);
            }
        });
        return root;
    }
}
