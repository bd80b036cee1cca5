package io.barnabas.compat.bench;

import io.barnabas.compat.cluster.Product;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A cluster that falls behind in a round has no delay for it. */
class MissingRoundsTest {
    @Test
    void theCurveHasOnlyRatesThatEveryRoundReached() {
        var chart = new CurveChart();
        for (int round = 0; round < 2; round++) {
            chart.add(Product.BARNABAS, 1_000, 10);
            chart.addHighest(Product.BARNABAS, 3_000);
        }
        chart.add(Product.BARNABAS, 3_000, 20);

        assertEquals(
                1,
                chart.svg().lines().filter(line -> line.startsWith("<circle")).count());
    }

    @Test
    void theSpreadNeedsAllPairs() {
        var figures = new Figures(Product.APACHE_KAFKA);
        for (int round = 1; round <= 2; round++) {
            figures.add("delay", Product.APACHE_KAFKA, 10);
            figures.add("delay", Product.BARNABAS, round);
        }
        assertTrue(figures.table().contains("0.10 to 0.20"));

        figures.add("delay", Product.BARNABAS, 3);
        assertFalse(figures.table().contains(" to "));
    }
}
