package io.barnabas.broker.security.acl;

import java.util.Map;
import java.util.Optional;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.storage.runtime.Clock;

/** The ACLs that a node enforces. */
public final class EnforcedAcls implements AutoCloseable {
    /** Null if the node enforces none, or has a plugin. */
    private final AclAuthorizer enforced;

    private final Optional<PluginAuthorizer> plugin;

    private EnforcedAcls(AclAuthorizer enforced, Optional<PluginAuthorizer> plugin) {
        this.plugin = plugin;
        this.enforced = enforced;
    }

    public static EnforcedAcls of(BrokerConfig config, Telemetry telemetry, Clock clock) {
        if (config.hasAuthorizerPlugin()) {
            return new EnforcedAcls(null, Optional.of(new PluginAuthorizer(config, new AuditLog(telemetry, clock))));
        }
        return new EnforcedAcls(
                config.enforcesAcls() ? new AclAuthorizer(config, new AuditLog(telemetry, clock)) : null,
                Optional.empty());
    }

    public Authorizer authorizer() {
        if (plugin.isPresent()) {
            return plugin.get();
        }
        return enforced == null ? Authorizer.ALLOW_ALL : enforced;
    }

    public void apply(MetadataChange change) {
        plugin.ifPresent(authorizer -> authorizer.apply(change));
        if (enforced != null) {
            enforced.apply(change);
        }
    }

    /** The node has the metadata that was committed when it started. */
    public void loaded() {
        plugin.ifPresent(PluginAuthorizer::loaded);
        if (enforced != null) {
            enforced.loaded();
        }
    }

    /** Starts a plugin, and tells it the ports to which the listeners are bound */
    public void start(String clusterId, Map<String, Integer> ports) {
        plugin.ifPresent(authorizer -> authorizer.start(clusterId, ports));
    }

    /** Waits until a plugin is ready, unless {@code early.start.listeners} says that it needs the broker for that. */
    public void awaitBeforeBroker() {
        plugin.filter(authorizer -> !authorizer.startsAfterBroker()).ifPresent(PluginAuthorizer::awaitReady);
    }

    /** Waits until a plugin is ready for all listeners. */
    public void awaitReady() {
        plugin.ifPresent(PluginAuthorizer::awaitReady);
    }

    /** Ends such a wait, because the node stops. */
    public void stopWaiting() {
        plugin.ifPresent(PluginAuthorizer::stopWaiting);
    }

    @Override
    public void close() {
        plugin.ifPresent(PluginAuthorizer::close);
    }
}
