package io.barnabas.metadata.image;

import java.util.Optional;

import io.barnabas.protocol.metadata.FeatureLevelRecord;

/**
 * What a cluster may use from which level of the feature {@code barnabas.version} on (decision 18). The level rises only
 * when every node supports it, and never falls. So ask here before you write a record that an earlier release cannot read.
 */
public enum BarnabasVersion {
    /** Eras, the token fingerprint and the mirror have records of their own. */
    TYPED_RECORDS(1, "Typed metadata records"),
    /** The controller asks a leader to hand over before it elects another. */
    LEADER_HANDOVERS(1, "Handovers of leaders"),
    /** No broker counts a new replica for min.insync.replicas before it is in sync. */
    MOVES_BELOW_MIN_ISR(1, "Automatic moves below min.insync.replicas");

    public static final String FEATURE = "barnabas.version";
    /** The highest level that this release supports, with which new clusters begin. */
    public static final short LATEST = 1;

    private final int level;
    private final String what;

    BarnabasVersion(int level, String what) {
        this.level = level;
        this.what = what;
    }

    public boolean isEnabled(MetadataImage image) {
        return image.features().level(FEATURE) >= level;
    }

    /** Why the cluster may not use this yet, as a sentence for the user; empty if it may. */
    public Optional<String> refusal(MetadataImage image) {
        return isEnabled(image)
                ? Optional.empty()
                : Optional.of(what + " need level " + level + " of " + FEATURE
                        + ". Upgrade all nodes, and then run `barnabas cluster upgrade`.");
    }

    /** The record that sets the level {@link #LATEST}. */
    public static FeatureLevelRecord latestRecord() {
        return new FeatureLevelRecord().name(FEATURE).featureLevel(LATEST);
    }
}
