package io.barnabas.compat.bench;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.barnabas.compat.cluster.Product;

/** Draws the p99 of {@link CapacityCurve} over the rate: the median of the rounds, and a bar for their range. */
final class CurveChart {
    private static final int LEFT = 70;
    private static final int RIGHT = 680;
    private static final int TOP = 60;
    private static final int BOTTOM = 330;
    private static final int LEGEND_STEP = 150;

    private final Map<Product, SortedMap<Integer, List<Double>>> delays = new EnumMap<>(Product.class);
    private final Map<Product, List<Double>> highest = new EnumMap<>(Product.class);

    private record LineStyle(String label, String colour) {
        static LineStyle of(Product product) {
            return switch (product) {
                case APACHE_KAFKA -> new LineStyle("Apache Kafka", "#c2410c");
                case BARNABAS -> new LineStyle("Barnabas", "#1d4ed8");
                case OTHER_BUILD -> new LineStyle("other build", "#6b7280");
            };
        }
    }

    /** From one power of ten to another. */
    private record LogAxis(int lowestPower, int highestPower, int fromPixel, int toPixel) {
        static LogAxis around(Stream<? extends Number> values, int fromPixel, int toPixel) {
            var powers =
                    values.mapToDouble(value -> Math.log10(value.doubleValue())).summaryStatistics();
            return powers.getCount() == 0
                    ? new LogAxis(0, 1, fromPixel, toPixel)
                    : new LogAxis((int) Math.floor(powers.getMin()), (int) powers.getMax() + 1, fromPixel, toPixel);
        }

        long pixel(double value) {
            return Math.round(fromPixel
                    + (toPixel - fromPixel) * (Math.log10(value) - lowestPower) / (highestPower - lowestPower));
        }
    }

    void add(Product product, int rate, double delayMs) {
        delays.computeIfAbsent(product, key -> new TreeMap<>())
                .computeIfAbsent(rate, key -> new ArrayList<>())
                .add(delayMs);
    }

    void addHighest(Product product, double rate) {
        highest.computeIfAbsent(product, key -> new ArrayList<>()).add(rate);
    }

    String svg() {
        var rates = delays.values().stream().flatMap(curve -> curve.keySet().stream());
        var x = LogAxis.around(Stream.concat(rates, highest.values().stream().flatMap(List::stream)), LEFT, RIGHT);
        var y = LogAxis.around(
                delays.values().stream()
                        .flatMap(curve -> curve.values().stream())
                        .flatMap(List::stream),
                BOTTOM,
                TOP);
        var parts = new ArrayList<String>();
        parts.add(
                "<svg xmlns='http://www.w3.org/2000/svg' width='720' height='380' font-family='sans-serif' font-size='13'>");
        parts.add("<rect width='720' height='380' fill='white'/>");
        parts.add(text(
                LEFT, 20, "start", "Delay from producer to consumer, p99 in ms. A dashed line is the highest rate."));
        parts.add(text((LEFT + RIGHT) / 2, BOTTOM + 40, "middle", "records per second"));
        parts.addAll(grid(x, y));
        int legend = LEFT;
        for (var product : highest.keySet()) {
            var style = LineStyle.of(product);
            parts.add("<g color='" + style.colour() + "' fill='currentColor' stroke-width='2'>");
            parts.add(text(legend, TOP - 16, "start", style.label()));
            parts.addAll(curve(product, x, y));
            parts.add("</g>");
            legend += LEGEND_STEP;
        }
        return String.join("\n", parts) + "\n</svg>\n";
    }

    private static List<String> grid(LogAxis x, LogAxis y) {
        var parts = new ArrayList<String>();
        for (int power = x.lowestPower(); power <= x.highestPower(); power++) {
            long at = x.pixel(Math.pow(10, power));
            parts.add("<path stroke='#ddd' d='M" + at + " " + TOP + "V" + BOTTOM + "'/>");
            parts.add(text(at, BOTTOM + 18, "middle", label(power)));
        }
        for (int power = y.lowestPower(); power <= y.highestPower(); power++) {
            long at = y.pixel(Math.pow(10, power));
            parts.add("<path stroke='#ddd' d='M" + LEFT + " " + at + "H" + RIGHT + "'/>");
            parts.add(text(LEFT - 8, at + 4, "end", label(power)));
        }
        return parts;
    }

    private List<String> curve(Product product, LogAxis x, LogAxis y) {
        var parts = new ArrayList<String>();
        var points = new ArrayList<String>();
        delays.getOrDefault(product, Collections.emptySortedMap()).forEach((rate, rounds) -> {
            if (rounds.size() < highest.get(product).size()) {
                // Its worst rounds are missing, because it fell behind in them.
                return;
            }
            long at = x.pixel(rate);
            long median = y.pixel(Figures.median(rounds));
            points.add(at + "," + median);
            parts.add("<circle r='4' cx='" + at + "' cy='" + median + "'/>");
            parts.add("<path stroke='currentColor' d='M" + at + " " + y.pixel(Collections.min(rounds)) + "V"
                    + y.pixel(Collections.max(rounds)) + "'/>");
        });
        parts.add("<polyline stroke='currentColor' fill='none' points='" + String.join(" ", points) + "'/>");
        parts.add("<path stroke='currentColor' stroke-dasharray='5' d='M"
                + x.pixel(Figures.median(highest.get(product))) + " " + TOP + "V" + BOTTOM + "'/>");
        return parts;
    }

    private static String label(int power) {
        return String.format(Locale.ROOT, "%,." + Math.max(0, -power) + "f", Math.pow(10, power));
    }

    private static String text(long x, long y, String anchor, String words) {
        return "<text x='" + x + "' y='" + y + "' text-anchor='" + anchor + "'>" + words + "</text>";
    }
}
