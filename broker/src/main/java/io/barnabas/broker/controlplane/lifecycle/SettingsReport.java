package io.barnabas.broker.controlplane.lifecycle;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataImage;

/**
 * A broker's half of {@link SettingsConfirmation}: its heartbeats tell the controller when new settings are in effect
 * here. Any thread.
 */
public final class SettingsReport {
    private final Cluster cluster;
    private final BrokerLifecycle lifecycle;

    public SettingsReport(Cluster cluster, BrokerLifecycle lifecycle) {
        this.cluster = cluster;
        this.lifecycle = lifecycle;
    }

    /** Whether configs, ACLs, users, tokens, quotas or features differ. */
    @SuppressWarnings("ReferenceEquality") // An image keeps the parts that have not changed.
    static boolean settingsDiffer(MetadataImage one, MetadataImage other) {
        return one.configs() != other.configs()
                || one.security() != other.security()
                || one.features() != other.features();
    }

    /** Sends a heartbeat as soon as the partitions have applied a change of settings. */
    public void apply(MetadataChange change) {
        if (settingsDiffer(change.before(), change.after()) && lifecycle.isUnfenced()) {
            cluster.applied(change.after().index()).thenRun(lifecycle::sendHeartbeat);
        }
    }

    /**
     * The metadata offset for a heartbeat. It stays before settings that are committed, but not yet in effect. Nobody
     * waits for a fenced broker, whose offset decides when it is unfenced.
     */
    public long offset(MetadataImage committed) {
        var shown = cluster.image();
        return settingsDiffer(shown, committed) && lifecycle.isUnfenced() ? shown.index() : committed.index();
    }
}
