package io.barnabas.metadata.image;

import java.util.Map;

import io.barnabas.protocol.metadata.FeatureLevelRecord;
import org.pcollections.TreePMap;

/** The finalized feature levels of the cluster (KIP-584). Immutable. */
public final class FeaturesImage {
    public static final String METADATA_VERSION = "metadata.version";
    public static final String KRAFT_VERSION = "kraft.version";
    public static final String ELIGIBLE_LEADER_REPLICAS = "eligible.leader.replicas.version";

    private static final short SCRAM_CREDENTIALS = 11;
    private static final short DELEGATION_TOKENS = 14;
    private static final short CORDONED_DIRECTORIES = 30;
    private static final short NETWORKS_IN_ACLS = 32;
    private static final short UNREGISTERED_CONTROLLERS = 33;

    static final FeaturesImage EMPTY = new FeaturesImage(TreePMap.empty());

    private final TreePMap<String, Short> levels;

    private FeaturesImage(TreePMap<String, Short> levels) {
        this.levels = levels;
    }

    /** Levels above 0 by feature name; unmodifiable. Empty until the cluster is set up. */
    public Map<String, Short> levels() {
        return levels;
    }

    /** The level of a feature; 0 if it is off or unknown. */
    public short level(String feature) {
        return levels.getOrDefault(feature, (short) 0);
    }

    /** The level of {@code kraft.version}; {@code configured} until a client raises it. */
    public short kraftVersion(short configured) {
        return (short) Math.max(configured, level(KRAFT_VERSION));
    }

    /** Whether eligible leader replicas are tracked (KIP-966). */
    public boolean tracksEligibleLeaders() {
        return level(ELIGIBLE_LEADER_REPLICAS) >= 1;
    }

    /** Whether the records can contain cordoned log directories (KIP-1066), as they can since release 4.3. */
    public boolean tracksCordonedDirectories() {
        return level(METADATA_VERSION) >= CORDONED_DIRECTORIES;
    }

    /** Whether the records can say that a controller is no longer registered (KIP-1312), as they can since release 4.4. */
    public boolean unregistersControllers() {
        return level(METADATA_VERSION) >= UNREGISTERED_CONTROLLERS;
    }

    /** Whether there are records for SCRAM credentials, as there are since release 3.5. */
    public boolean storesScramCredentials() {
        return level(METADATA_VERSION) >= SCRAM_CREDENTIALS;
    }

    /** Whether there are records for delegation tokens, as there are since release 3.6. */
    public boolean storesDelegationTokens() {
        return level(METADATA_VERSION) >= DELEGATION_TOKENS;
    }

    /** Whether the host of an ACL can be a network (KIP-1276), as it can since release 4.4. */
    public boolean allowsNetworksInAcls() {
        return level(METADATA_VERSION) >= NETWORKS_IN_ACLS;
    }

    FeaturesImage with(FeatureLevelRecord record) {
        if (record.name().equals(BarnabasVersion.FEATURE) && record.featureLevel() > BarnabasVersion.HIGHEST) {
            throw new MetadataException("The cluster has level " + record.featureLevel() + " of " + record.name()
                    + ", but this release supports at most " + BarnabasVersion.HIGHEST + ". Upgrade this node.");
        }
        return new FeaturesImage(
                record.featureLevel() == 0
                        ? levels.minus(record.name())
                        : levels.plus(record.name(), record.featureLevel()));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof FeaturesImage that && levels.equals(that.levels);
    }

    @Override
    public int hashCode() {
        return levels.hashCode();
    }
}
