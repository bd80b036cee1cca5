package io.barnabas.metadata.controller;

import java.util.List;
import java.util.Map;

import io.barnabas.metadata.image.BarnabasVersion;
import io.barnabas.metadata.image.LevelRange;
import io.barnabas.metadata.image.MetadataException;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.message.UpdateFeaturesRequest;
import io.barnabas.protocol.message.UpdateFeaturesRequest.FeatureUpdateKey;
import io.barnabas.protocol.metadata.FeatureLevelRecord;
import io.barnabas.protocol.metadata.RegisterBrokerRecord.BrokerFeature;
import io.barnabas.protocol.metadata.RegisterControllerRecord;
import io.barnabas.protocol.metadata.RegisterControllerRecord.ControllerFeature;
import io.barnabas.protocol.metadata.UnregisterControllerRecord;
import io.barnabas.protocol.wire.ApiMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class BarnabasVersionTest {
    private static final String FEATURE = "barnabas.version";
    private static final int UPGRADE = 1;

    private final FeaturesDecider decider = new FeaturesDecider(
            1, List.of(1, 2), Map.of(FEATURE, new LevelRange((short) 0, (short) 1)), (short) 0, new FakeRules());
    private final MetadataImage ready =
            Deciders.cluster().apply(upgradedBroker()).apply(upgradedController());

    private static ApiMessage upgradedBroker() {
        return Deciders.registration(3, false)
                .features(List.of(new BrokerFeature().name(FEATURE).maxSupportedVersion((short) 1)));
    }

    private static ApiMessage upgradedController() {
        return new RegisterControllerRecord()
                .controllerId(2)
                .features(List.of(new ControllerFeature().name(FEATURE).maxSupportedVersion((short) 1)));
    }

    private static FeatureUpdateKey to(int level, int type) {
        return new FeatureUpdateKey()
                .feature(FEATURE)
                .maxVersionLevel((short) level)
                .upgradeType((byte) type);
    }

    private void assertRefused(String words, MetadataImage image, FeatureUpdateKey... updates) {
        var decision = decider.update(image, new UpdateFeaturesRequest().featureUpdates(List.of(updates)));
        assertEquals(List.of(), decision.records());
        assertTrue(decision.response().errorMessage().contains(words), decision.note());
    }

    @Test
    void raisingChangesOnlyTheLevelAndStopsEarlierReleases() {
        assertFalse(BarnabasVersion.TYPED_RECORDS.isEnabled(ready));
        var records = decider.update(ready, new UpdateFeaturesRequest().featureUpdates(List.of(to(1, UPGRADE))))
                .records();
        assertEquals(ready.apply(BarnabasVersion.latestRecord()), ready.applyAll(records));
        assertTrue(BarnabasVersion.TYPED_RECORDS.isEnabled(ready.applyAll(records)));
        assertTrue(records.stream().anyMatch(record -> record.apiKey() >= 1_000));
    }

    @ParameterizedTest
    @ValueSource(shorts = {7, 30})
    void everyNodeMustSupportIt(short metadataVersion) {
        var image =
                ready.apply(new FeatureLevelRecord().name("metadata.version").featureLevel(metadataVersion));
        assertRefused("Broker 4 does not support", image.apply(Deciders.registration(4, true)), to(1, UPGRADE));
        assertRefused(
                "Controller 2 does not support",
                image.apply(new RegisterControllerRecord().controllerId(2)),
                to(1, UPGRADE));
        assertRefused(
                "controller 2 has not registered",
                image.apply(new UnregisterControllerRecord().controllerId(2)),
                to(1, UPGRADE));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void theLevelNeverFalls(int type) {
        assertRefused("Can't downgrade", ready.apply(BarnabasVersion.latestRecord()), to(0, type));
        assertRefused("Can't downgrade", ready, to(1, UPGRADE), to(0, type));
    }

    @Test
    void aNodeStopsAtALevelThatItDoesNotKnow() {
        var later = BarnabasVersion.latestRecord().featureLevel((short) (BarnabasVersion.HIGHEST + 1));
        var failure = assertThrows(MetadataException.class, () -> ready.apply(later));
        assertTrue(failure.getMessage().endsWith("Upgrade this node."), failure::getMessage);
    }
}
