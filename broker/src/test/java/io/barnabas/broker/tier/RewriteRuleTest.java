package io.barnabas.broker.tier;

import io.barnabas.storage.log.LogConfig;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** When a compacted log is uploaded anew. */
class RewriteRuleTest {
    private static final LogConfig CONFIG = LogConfig.builder().segmentMs(1_000).build();

    @Test
    void aSmallLogThatHasDoubledInTheStoreWaitsForOneSegment() {
        assertFalse(TierRules.isRewriteDue(200, 100, 999, true, CONFIG));
        assertTrue(TierRules.isRewriteDue(200, 100, 1_000, true, CONFIG));
        assertFalse(TierRules.isRewriteDue(199, 100, 1_000, true, CONFIG));
        assertFalse(TierRules.isRewriteDue(200, 100, 1_000, false, CONFIG));
    }

    @Test
    void aLargeOneDoesNotWait() {
        assertTrue(TierRules.isRewriteDue(2 << 20, 1 << 20, 0, true, CONFIG));
    }
}
