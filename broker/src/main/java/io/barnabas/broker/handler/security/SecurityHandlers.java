package io.barnabas.broker.handler.security;

import java.util.ArrayList;
import java.util.List;

import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.UnsupportedLog;

/** Lists the handlers of this package. */
public final class SecurityHandlers {
    private SecurityHandlers() {}

    /** The handlers that brokers and controllers have in common. */
    public static List<Handler<?>> ofController(UnsupportedLog unsupported) {
        return List.of(
                new SaslHandshakeHandler(unsupported),
                new SaslAuthenticateHandler(),
                new DescribeAclsHandler(),
                new CreateAclsHandler(),
                new DeleteAclsHandler(),
                new CreateDelegationTokenHandler(),
                new RenewDelegationTokenHandler(),
                new ExpireDelegationTokenHandler(),
                new DescribeDelegationTokenHandler(),
                new DescribeUserScramCredentialsHandler());
    }

    public static List<Handler<?>> ofBroker(UnsupportedLog unsupported) {
        var handlers = new ArrayList<>(ofController(unsupported));
        handlers.add(new DescribeClientQuotasHandler());
        return handlers;
    }
}
