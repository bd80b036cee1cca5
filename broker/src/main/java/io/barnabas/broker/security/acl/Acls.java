package io.barnabas.broker.security.acl;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.storage.runtime.Clock;

/** The ACLs that a node enforces. */
public final class Acls {
    private Acls() {}

    public static Acls of(BrokerConfig config, Telemetry telemetry, Clock clock) {
        return new Acls();
    }

    public Authorizer authorizer() {
        return Authorizer.ALLOW_ALL;
    }

    public void apply(MetadataChange change) {}

    /** The node has the metadata that was committed when it started. */
    public void loaded() {}
}
