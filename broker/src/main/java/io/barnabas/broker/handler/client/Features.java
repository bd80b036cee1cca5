package io.barnabas.broker.handler.client;

import java.util.TreeMap;
import java.util.function.Supplier;

import io.barnabas.broker.controlplane.quorum.SupportedFeatures;
import io.barnabas.metadata.image.BarnabasVersion;
import io.barnabas.metadata.image.FeaturesImage;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.message.ApiVersionsResponse.FinalizedFeatureKey;
import io.barnabas.protocol.message.ApiVersionsResponse.SupportedFeatureKey;

/**
 * The features in the ApiVersions response (KIP-584): those that this broker supports, and the levels that the cluster
 * has finalized.
 */
public final class Features {
    private final Supplier<MetadataImage> image;
    private final short kraftVersion;

    /**
     * @param image the newest metadata that clients see
     * @param kraftVersion the level of {@code kraft.version} until it is upgraded
     */
    public Features(Supplier<MetadataImage> image, short kraftVersion) {
        this.image = image;
        this.kraftVersion = kraftVersion;
    }

    /**
     * @param withoutZero leave out features whose range begins at 0
     * @param withOwn show {@code barnabas.version}, in every version of the response
     */
    void describe(ApiVersionsResponse response, boolean withoutZero, boolean withOwn) {
        for (var feature : SupportedFeatures.ALL) {
            if (feature.name().equals(BarnabasVersion.FEATURE) ? withOwn : (feature.lowest() > 0 || !withoutZero)) {
                response.supportedFeatures()
                        .add(new SupportedFeatureKey()
                                .name(feature.name())
                                .minVersion(feature.lowest())
                                .maxVersion(feature.highest()));
            }
        }
        var image = this.image.get();
        var levels = new TreeMap<>(image.features().levels());
        levels.put(FeaturesImage.KRAFT_VERSION, image.features().kraftVersion(kraftVersion));
        levels.forEach((name, level) -> {
            if (level != 0 && (withOwn || !name.equals(BarnabasVersion.FEATURE))) {
                response.finalizedFeatures()
                        .add(new FinalizedFeatureKey()
                                .name(name)
                                .minVersionLevel(level)
                                .maxVersionLevel(level));
            }
        });
        response.finalizedFeaturesEpoch(image.index());
    }
}
