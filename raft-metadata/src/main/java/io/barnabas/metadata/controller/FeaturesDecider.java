package io.barnabas.metadata.controller;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.image.BarnabasVersion;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.FeaturesImage;
import io.barnabas.metadata.image.LevelRange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.UpdateFeaturesRequest;
import io.barnabas.protocol.message.UpdateFeaturesRequest.FeatureUpdateKey;
import io.barnabas.protocol.message.UpdateFeaturesResponse;
import io.barnabas.protocol.message.UpdateFeaturesResponse.UpdatableFeatureResult;
import io.barnabas.protocol.metadata.ConfigRecord;
import io.barnabas.protocol.metadata.FeatureLevelRecord;
import io.barnabas.protocol.metadata.RegisterControllerRecord;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Changes feature levels: UpdateFeatures (API 57, v0–2). Also sets the levels of a new cluster. The updates of a
 * request succeed or fail together.
 */
final class FeaturesDecider {
    private static final byte UPGRADE = 1;
    private static final byte SAFE_DOWNGRADE = 2;
    private static final byte UNSAFE_DOWNGRADE = 3;
    /** Kafka's message for a feature without an error (v0 and v1). */
    private static final String NO_ERROR_TEXT = "NONE";
    /** The lowest metadata.version level that can record eligible leader replicas. */
    private static final short METADATA_VERSION_WITH_ELR = 23;
    /** The lowest metadata.version level at which controllers register. */
    private static final short METADATA_VERSION_WITH_CONTROLLERS = 15;
    /** The metadata.version levels that brought new records or fields. Nobody can go back behind them. */
    private static final Set<Integer> LEVELS_WITH_NEW_RECORDS = Set.of(8, 11, 13, 14, 15, 17, 23, 30, 32, 33);

    private final int nodeId;
    private final List<Integer> voters;
    private final Map<String, LevelRange> supported;
    private final short kraftVersion;
    private final ConfigRules rules;

    /**
     * @param voters the controllers that must have registered before a level changes
     * @param kraftVersion the level of {@code kraft.version} until a client raises it
     */
    FeaturesDecider(
            int nodeId,
            List<Integer> voters,
            Map<String, LevelRange> supported,
            short kraftVersion,
            ConfigRules rules) {
        this.nodeId = nodeId;
        this.voters = List.copyOf(voters);
        this.supported = Map.copyOf(supported);
        this.kraftVersion = kraftVersion;
        this.rules = rules;
    }

    /** Returns the first records of a new cluster. */
    List<ApiMessage> bootstrap(MetadataImage image, Map<String, Short> levels) {
        var records = new ArrayList<ApiMessage>();
        levels.forEach((name, level) -> {
            if (level > 0) {
                records.add(new FeatureLevelRecord().name(name).featureLevel(level));
            }
        });
        if (levels.getOrDefault(FeaturesImage.ELIGIBLE_LEADER_REPLICAS, (short) 0) > 0) {
            addMinInsyncReplicas(image, records);
        }
        return records;
    }

    Decision<UpdateFeaturesResponse> update(MetadataImage image, UpdateFeaturesRequest request) {
        var records = new ArrayList<ApiMessage>();
        var raised = image;
        for (var update : request.featureUpdates()) {
            // A request that names our feature twice must not raise it and lower it again.
            var seen = update.feature().equals(BarnabasVersion.FEATURE) ? raised : image;
            String refusal = refusal(seen, request, update);
            if (refusal != null) {
                return Decision.refused(
                        new UpdateFeaturesResponse()
                                .errorCode(ErrorCode.INVALID_UPDATE_VERSION.code())
                                .errorMessage("The update failed for all features since the following feature had an"
                                        + " error: " + refusal),
                        "UpdateFeatures was refused: " + refusal);
            }
            if (update.feature().equals(FeaturesImage.ELIGIBLE_LEADER_REPLICAS) && update.maxVersionLevel() > 0) {
                addMinInsyncReplicas(image, records);
            }
            var level = new FeatureLevelRecord().name(update.feature()).featureLevel(update.maxVersionLevel());
            records.add(level);
            if (update.feature().equals(BarnabasVersion.FEATURE) && update.maxVersionLevel() > 0) {
                raised = image.apply(level);
                // Releases up to 0.3.0 ignore the level, and could lead the quorum. Any typed record stops them.
                records.add(image.mirror().countersRecord());
            }
        }
        var response = new UpdateFeaturesResponse().errorMessage(null);
        for (var update : request.featureUpdates()) {
            response.results()
                    .add(new UpdatableFeatureResult().feature(update.feature()).errorMessage(NO_ERROR_TEXT));
        }
        return Decision.of(request.validateOnly() ? List.of() : records, response);
    }

    private String refusal(MetadataImage image, UpdateFeaturesRequest request, FeatureUpdateKey update) {
        String name = update.feature();
        short level = update.maxVersionLevel();
        byte type = update.upgradeType();
        short current = name.equals(FeaturesImage.KRAFT_VERSION)
                ? image.features().kraftVersion(kraftVersion)
                : image.features().level(name);
        boolean downgrades = type == SAFE_DOWNGRADE || type == UNSAFE_DOWNGRADE;
        if (type != UPGRADE && !downgrades) {
            return invalid(name, level, "The controller does not support the given upgrade type.");
        }
        if (level < 0) {
            return invalid(name, level, "A feature version cannot be less than 0.");
        }
        String unsupported = unsupported(image, name, level);
        if (unsupported != null) {
            return invalid(name, level, unsupported);
        }
        if (level < current && !downgrades) {
            return invalid(
                    name,
                    level,
                    "Can't downgrade the version of this feature without setting the upgrade type to either safe or"
                            + " unsafe downgrade.");
        }
        if (level > current && downgrades) {
            return invalid(name, level, "Can't downgrade to a newer version.");
        }
        if (!supported.containsKey(name)) {
            return invalid(name, level, "Feature " + name + " not found.");
        }
        if ((name.equals(FeaturesImage.KRAFT_VERSION) || name.equals(BarnabasVersion.FEATURE)) && level < current) {
            return invalid(name, level, "Can't downgrade the version of this feature.");
        }
        if (name.equals(FeaturesImage.METADATA_VERSION)
                && LEVELS_WITH_NEW_RECORDS.stream().anyMatch(changed -> changed > level && changed <= current)) {
            return "Unsupported metadata.version downgrade from " + current + " to " + level + ". "
                    + (type == UNSAFE_DOWNGRADE
                            ? "Unsafe metadata downgrade is not supported in this version."
                            : "Refusing to perform the requested downgrade because it might delete metadata"
                                    + " information.");
        }
        if (name.equals(FeaturesImage.ELIGIBLE_LEADER_REPLICAS)
                && level > 0
                && metadataVersionAfter(image, request) < METADATA_VERSION_WITH_ELR) {
            return invalid(
                    name,
                    level,
                    name + " could not be set to " + level + " because it depends on metadata.version level "
                            + METADATA_VERSION_WITH_ELR);
        }
        return null;
    }

    private static String invalid(String name, short level, String message) {
        return "Invalid update version " + level + " for feature " + name + ". " + message;
    }

    private static short metadataVersionAfter(MetadataImage image, UpdateFeaturesRequest request) {
        short level = image.features().level(FeaturesImage.METADATA_VERSION);
        for (var update : request.featureUpdates()) {
            if (update.feature().equals(FeaturesImage.METADATA_VERSION)) {
                level = update.maxVersionLevel();
            }
        }
        return level;
    }

    /** Names a node that does not support the level; null if all do. */
    String unsupported(MetadataImage image, String name, short level) {
        String reason = unsupported("Local controller " + nodeId, supported.getOrDefault(name, LevelRange.NONE), level);
        for (var broker : image.cluster().brokers()) {
            if (reason == null) {
                reason = unsupported(
                        "Broker " + broker.id(), broker.features().getOrDefault(name, LevelRange.NONE), level);
            }
        }
        // Unlike Kafka's, our controllers register at every metadata.version.
        if (reason == null
                && (name.equals(BarnabasVersion.FEATURE)
                        || image.features().level(FeaturesImage.METADATA_VERSION)
                                >= METADATA_VERSION_WITH_CONTROLLERS)) {
            reason = unsupportedByControllers(image, name, level);
        }
        return reason;
    }

    private String unsupportedByControllers(MetadataImage image, String name, short level) {
        for (var controller : image.controllers().all()) {
            var range = controller.controllerId() == nodeId
                    ? supported.getOrDefault(name, LevelRange.NONE)
                    : range(controller, name);
            String reason = unsupported("Controller " + controller.controllerId(), range, level);
            if (reason != null) {
                return reason;
            }
        }
        for (int voter : voters) {
            if (voter != nodeId && image.controllers().byId(voter) == null) {
                return "controller " + voter + " has not registered, and may not support this feature";
            }
        }
        return null;
    }

    private static LevelRange range(RegisterControllerRecord controller, String name) {
        for (var feature : controller.features()) {
            if (feature.name().equals(name)) {
                return new LevelRange(feature.minSupportedVersion(), feature.maxSupportedVersion());
            }
        }
        return LevelRange.NONE;
    }

    private static String unsupported(String who, LevelRange range, short level) {
        if (range.contains(level)) {
            return null;
        }
        return who + (range.highest() == 0 ? " does not support this feature." : " only supports versions " + range);
    }

    /**
     * Sets min.insync.replicas for the whole cluster and removes it from single nodes, as eligible leader replicas
     * require.
     */
    private void addMinInsyncReplicas(MetadataImage image, List<ApiMessage> records) {
        String key = EffectiveConfigs.MIN_INSYNC_REPLICAS;
        if (!image.configs().of(ResourceType.BROKER, "").containsKey(key)) {
            records.add(config("", rules.topicDefault(key)));
        }
        // A node may have such a config without being a registered broker.
        for (var node : image.configs().names(ResourceType.BROKER)) {
            if (!node.isEmpty() && image.configs().of(ResourceType.BROKER, node).containsKey(key)) {
                records.add(config(node, null));
            }
        }
    }

    private static ConfigRecord config(String broker, String value) {
        return new ConfigRecord()
                .resourceType(ResourceType.BROKER.id())
                .resourceName(broker)
                .name(EffectiveConfigs.MIN_INSYNC_REPLICAS)
                .value(value);
    }
}
