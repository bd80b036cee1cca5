package io.barnabas.broker.security.acl;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.storage.runtime.Clock;

/** The ACLs that a node enforces. */
public final class EnforcedAcls {
    /** Null if the node enforces none. */
    private final AclAuthorizer enforced;

    private EnforcedAcls(AclAuthorizer enforced) {
        this.enforced = enforced;
    }

    public static EnforcedAcls of(BrokerConfig config, Telemetry telemetry, Clock clock) {
        return new EnforcedAcls(
                config.enforcesAcls() ? new AclAuthorizer(config, new AuditLog(telemetry, clock)) : null);
    }

    public Authorizer authorizer() {
        return enforced == null ? Authorizer.ALLOW_ALL : enforced;
    }

    public void apply(MetadataChange change) {
        if (enforced != null) {
            enforced.apply(change);
        }
    }

    /** The node has the metadata that was committed when it started. */
    public void loaded() {
        if (enforced != null) {
            enforced.loaded();
        }
    }
}
