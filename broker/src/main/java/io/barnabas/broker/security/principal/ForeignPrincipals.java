package io.barnabas.broker.security.principal;

import java.util.function.Supplier;

import io.barnabas.broker.plugin.ForeignCall;
import io.barnabas.broker.plugin.PluginException;
import io.barnabas.broker.plugin.PluginLoader;
import io.barnabas.broker.request.BuiltPrincipal;
import io.barnabas.broker.request.ClientPrincipal;

/** Converts between our principals and the {@code KafkaPrincipal} of plugins. Any thread. */
public final class ForeignPrincipals {
    static final String KAFKA_PRINCIPAL = "common.security.auth.KafkaPrincipal";

    private final ForeignCall create;
    private final ForeignCall type;
    private final ForeignCall name;
    private final ForeignCall hasToken;
    private final ForeignCall setHasToken;

    public ForeignPrincipals(PluginLoader plugins) {
        var kafka = plugins.kafka(KAFKA_PRINCIPAL);
        type = kafka.method("getPrincipalType");
        name = kafka.method("getName");
        hasToken = kafka.method("tokenAuthenticated");
        setHasToken = kafka.method("tokenAuthenticated", boolean.class);
        create = kafka.constructor(String.class, String.class, boolean.class);
    }

    /** Takes what a builder has returned. This may block, because a subclass can override the getters. */
    ClientPrincipal adopt(Object object, ClientPrincipal.Proof proof, Supplier<byte[]> serialized) {
        if (object == null) {
            throw new PluginException("The principal builder has returned null.");
        }
        var text = type.call(object) + ":" + name.call(object);
        if (text.length() > LoginPluginLimits.MAX_TEXT_CHARS) {
            throw new PluginException(
                    "The principal has more than " + LoginPluginLimits.MAX_TEXT_CHARS + " characters.");
        }
        if (proof == ClientPrincipal.Proof.DELEGATION_TOKEN) {
            setHasToken.call(object, true);
        }
        return new ClientPrincipal(
                text,
                (Boolean) hasToken.call(object) ? ClientPrincipal.Proof.DELEGATION_TOKEN : proof,
                new BuiltPrincipal(object, serialized.get()));
    }

    /** The principal builder's own object if there is one, because an authorizer may expect its subclass. Never blocks. */
    public Object of(ClientPrincipal principal) {
        return principal.built() != null
                ? principal.built().object()
                : create.call(
                        principal.type(),
                        principal.name(),
                        principal.proof() == ClientPrincipal.Proof.DELEGATION_TOKEN);
    }
}
