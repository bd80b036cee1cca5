package io.barnabas.broker.quota;

import java.util.HashMap;
import java.util.Map;

import io.barnabas.broker.telemetry.DeclaredValues;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class QuotaSeriesTest {
    private static QuotaUsages usages(QuotaType type) {
        var usages = new QuotaUsages(type, new QuotaWindows(11, 1_000), () -> 0);
        var limit = Map.of(type.key(), 100.0);
        usages.use(Map.of(HandRunQuotas.user("CN=a b"), limit, HandRunQuotas.client(null), limit));
        return usages;
    }

    @Test
    void inventedClientIdsAreLimitedAndDisplaceNoUser() {
        var usages = usages(QuotaType.FETCH);
        usages.share("CN=a b", "app").pot().add(50, 100);
        for (int i = 0; i < 2 * QuotaUsages.MAX_LISTED; i++) {
            usages.share("other", "id-" + i);
        }
        var values = DeclaredValues.of(usages::listMetrics);
        assertEquals(2 * QuotaUsages.MAX_LISTED, values.size());
        assertEquals(5, values.get("Fetch byte-rate CN%3Da%20b"));
    }

    @Test
    void aClientThatGetsAQuotaOfItsOwnShowsItsNewPot() {
        var usages = usages(QuotaType.FETCH);
        usages.share("other", "app");
        usages.use(Map.of(HandRunQuotas.client("app"), Map.of(QuotaType.FETCH.key(), 100.0)));
        usages.share("other", "app").pot().add(50, 100);
        assertEquals(5, DeclaredValues.of(usages::listMetrics).get("Fetch byte-rate app"));
    }

    @Test
    void aRemovedQuotaLeavesNoSeriesAndTheOthersKeepTheirRates() {
        var usages = new QuotaUsages(QuotaType.FETCH, new QuotaWindows(11, 1_000), () -> 0);
        var limit = Map.of(QuotaType.FETCH.key(), 100.0);
        var longId = "x".repeat(200);
        var lasting = Map.of(HandRunQuotas.user("stays"), limit, HandRunQuotas.client(longId), limit);
        usages.use(lasting);
        usages.share("stays", "app").pot().add(50, 100);
        usages.share("other", longId).pot().add(50, 100);
        var before = DeclaredValues.of(usages::listMetrics);

        var more = new HashMap<>(lasting);
        more.put(HandRunQuotas.user("leaves"), limit);
        more.put(HandRunQuotas.client("tool"), limit);
        usages.use(more);
        usages.share("leaves", "app");
        usages.share("other", "tool");
        assertEquals(4, usages.size());

        usages.use(lasting);
        assertEquals(2, usages.size());
        assertEquals(before, DeclaredValues.of(usages::listMetrics));
    }

    @Test
    void mutationsHaveARate() {
        var usages = usages(QuotaType.MUTATION);
        var pot = usages.share("other", "app").pot();
        pot.take(20, 100);
        pot.takeUnlessOverdrawn(10, 100);
        assertEquals(3, DeclaredValues.of(usages::listMetrics).get("ControllerMutation mutation-rate app"));
    }
}
