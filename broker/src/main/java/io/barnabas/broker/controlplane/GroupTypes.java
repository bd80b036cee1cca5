package io.barnabas.broker.controlplane;

import java.util.Optional;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.metadata.image.ClusterImage;
import io.barnabas.metadata.image.FeaturesImage;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.NodeAbility;
import io.barnabas.protocol.message.BrokerRegistrationRequest;

/**
 * Says whether share groups, dead letters and streams groups are served. Each method returns the reason why not, as a
 * sentence for the client, or nothing if they are. Any thread, and cheap enough for each request.
 */
public final class GroupTypes {
    private static final String SHARE_VERSION = "share.version";
    private static final String STREAMS_VERSION = "streams.version";
    private static final String PROTOCOLS = "group.coordinator.rebalance.protocols";

    private final boolean listsStreams;
    private volatile Refusals newest;

    private record Refusals(
            ClusterImage cluster,
            FeaturesImage features,
            Optional<String> share,
            Optional<String> deadLetters,
            Optional<String> streams) {}

    public GroupTypes(BrokerConfig config) {
        listsStreams = config.list(PROTOCOLS).contains("streams");
    }

    /** The entry for a broker's registration. */
    public static BrokerRegistrationRequest.Feature asFeature() {
        return NodeAbility.GROUP_TYPES.entry(1);
    }

    public Optional<String> refusalOfShareGroups(MetadataImage image) {
        return at(image).share();
    }

    public Optional<String> refusalOfDeadLetters(MetadataImage image) {
        return at(image).deadLetters();
    }

    public Optional<String> refusalOfStreamsGroups(MetadataImage image) {
        return at(image).streams();
    }

    @SuppressWarnings("ReferenceEquality") // An image keeps the parts that have not changed.
    private Refusals at(MetadataImage image) {
        var known = newest;
        if (known == null || known.cluster() != image.cluster() || known.features() != image.features()) {
            known = new Refusals(
                    image.cluster(),
                    image.features(),
                    refusal("Share groups", SHARE_VERSION, 1, image),
                    refusal("Dead-letter topics", SHARE_VERSION, 2, image),
                    listsStreams
                            ? refusal("Streams groups", STREAMS_VERSION, 1, image)
                            : Optional.of("Streams groups are off: " + PROTOCOLS + " does not list streams."));
            newest = known;
        }
        return known;
    }

    private static Optional<String> refusal(String what, String feature, int needed, MetadataImage image) {
        short level = image.features().level(feature);
        if (level < needed) {
            return Optional.of(
                    what + " are off: they need level " + needed + " of " + feature + ", which is at " + level + ".");
        }
        // A fenced broker counts too: it may come back and lead a partition of a coordinator.
        return image.cluster().brokers().stream()
                .filter(broker -> NodeAbility.GROUP_TYPES.of(broker).isEmpty())
                .findFirst()
                .map(broker -> what + " are off until all brokers are upgraded: broker " + broker.id()
                        + " runs an earlier release. Upgrade it, or unregister it if it is gone for good.");
    }
}
