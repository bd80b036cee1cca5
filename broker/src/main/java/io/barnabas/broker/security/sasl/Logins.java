package io.barnabas.broker.security.sasl;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.storage.runtime.Clock;

/** The SASL mechanisms of a node's listeners. */
public final class Logins implements AutoCloseable {
    /** For listeners without SASL. */
    public static final Logins NONE = new Logins();

    private Logins() {}

    public static Logins of(BrokerConfig config, Telemetry telemetry, Clock clock) {
        return NONE;
    }

    public void apply(MetadataChange change) {}

    @Override
    public void close() {}
}
