package io.barnabas.broker.telemetry;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PageLimitTest {
    @Test
    void theLongestSeriesOfTheLargestFamilyAreLeftOutAndCounted() {
        var many = Family.gauge("many", "Series with names that a client has chosen", "name");
        for (int i = 0; i < 200; i++) {
            many.add(i, i + "\u8a9e\"".repeat(500));
        }
        many.add(1, "usual");
        var telemetry = new Telemetry();
        telemetry.source(
                () -> List.of(many, Family.gauge("last", "Comes after them").add(7)));

        byte[] page = new MetricsPage(telemetry, () -> 0, 100_000).text();

        var lines = new String(page, StandardCharsets.UTF_8).lines().toList();
        var kept = lines.stream().filter(line -> line.startsWith("many{")).toList();
        int keptBytes = String.join("\n", kept).getBytes(StandardCharsets.UTF_8).length;
        assertTrue(keptBytes > 80_000 && keptBytes <= 100_000, keptBytes + " bytes");
        assertTrue(kept.get(kept.size() - 1).contains("usual"));
        assertTrue(lines.contains("last 7.0"));
        assertTrue(lines.contains("barnabas_metrics_omitted " + (201.0 - kept.size())));
    }

    @Test
    void itemsOfEqualSizeAreCutAtTheEnd() {
        var items = new ArrayList<>(List.of("bb", "long", "cc", "a", "dd"));
        assertEquals(5, PageLimit.cut(items, String::length, 6));
        assertEquals(List.of("bb", "cc", "a"), items);
    }
}
