package io.barnabas.broker.quota;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.storage.runtime.Clock;

/** The quotas that a node enforces. */
public final class Quotas {
    /** For listeners without quotas. */
    public static final Quotas NONE = new Quotas();

    private Quotas() {}

    public static Quotas of(BrokerConfig config, Telemetry telemetry, Clock clock) {
        return NONE;
    }

    public void apply(MetadataChange change) {}

    /** @param current the node's configuration with its dynamic configs */
    public void reconfigure(BrokerConfig current) {}
}
