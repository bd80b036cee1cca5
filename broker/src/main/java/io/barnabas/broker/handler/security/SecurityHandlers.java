package io.barnabas.broker.handler.security;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.controlplane.channel.Forwarding;
import io.barnabas.broker.controlplane.lifecycle.SettingsConfirmation;
import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.UnsupportedLog;
import io.barnabas.broker.security.acl.PluginAclStore;
import io.barnabas.broker.security.acl.PluginAuthorizer;
import io.barnabas.broker.security.token.TokenSecret;
import io.barnabas.metadata.controller.Controller;
import io.barnabas.storage.runtime.Clock;

/** Lists the handlers of this package. */
public final class SecurityHandlers {
    private SecurityHandlers() {}

    /** The handlers of a controller, whose cluster shows the newest committed metadata. */
    public static List<Handler<?>> ofController(
            BrokerConfig config,
            Controller controller,
            SettingsConfirmation settings,
            Cluster cluster,
            Clock clock,
            Authorizer authorizer) {
        if (authorizer instanceof PluginAuthorizer plugin) {
            plugin.storeWith(controller::securityChangesBy);
        }
        var changes = new LocalChanges(config, controller, clock, storeOf(authorizer));
        var handlers = common(config, cluster, clock, authorizer);
        handlers.add(new CreateAclsHandler(settings.confirming(changes::createAcls), config.enforcesAcls()));
        handlers.add(new DeleteAclsHandler(settings.confirming(changes::deleteAcls), config.enforcesAcls()));
        handlers.add(new AlterUserScramCredentialsHandler(settings.confirming(changes::alterUsers)));
        handlers.add(new AlterClientQuotasHandler(settings.confirming(changes::alterQuotas)));
        handlers.add(new CreateDelegationTokenHandler(settings.confirming(changes::createToken)));
        handlers.add(new RenewDelegationTokenHandler(settings.confirming(changes::renewToken)));
        handlers.add(new ExpireDelegationTokenHandler(settings.confirming(changes::expireToken)));
        return handlers;
    }

    public static List<Handler<?>> ofBroker(
            BrokerConfig config, Forwarding forwarding, Cluster cluster, Clock clock, Authorizer authorizer) {
        var handlers = common(config, cluster, clock, authorizer);
        handlers.add(new DescribeClientQuotasHandler(cluster));
        handlers.add(new CreateAclsHandler(forwarding::forward, config.enforcesAcls()));
        handlers.add(new DeleteAclsHandler(forwarding::forward, config.enforcesAcls()));
        handlers.add(new AlterUserScramCredentialsHandler(forwarding::forward));
        handlers.add(new AlterClientQuotasHandler(forwarding::forward));
        handlers.add(new CreateDelegationTokenHandler(forwarding::forward));
        handlers.add(new RenewDelegationTokenHandler(forwarding::forward));
        handlers.add(new ExpireDelegationTokenHandler(forwarding::forward));
        return handlers;
    }

    private static List<Handler<?>> common(BrokerConfig config, Cluster cluster, Clock clock, Authorizer authorizer) {
        return new ArrayList<>(List.of(
                new SaslHandshakeHandler(new UnsupportedLog(clock::nanoTime)),
                new SaslAuthenticateHandler(),
                new DescribeAclsHandler(cluster, config.enforcesAcls(), storeOf(authorizer)),
                new DescribeUserScramCredentialsHandler(cluster),
                new DescribeDelegationTokenHandler(cluster, TokenSecret.of(config))));
    }

    private static Optional<PluginAclStore> storeOf(Authorizer authorizer) {
        return authorizer instanceof PluginAuthorizer plugin ? Optional.of(plugin.store()) : Optional.empty();
    }
}
