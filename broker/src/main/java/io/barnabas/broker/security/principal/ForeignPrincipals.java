package io.barnabas.broker.security.principal;

import io.barnabas.broker.plugin.ForeignCall;
import io.barnabas.broker.plugin.PluginLoader;
import io.barnabas.broker.request.ClientPrincipal;

/** Gives plugins the {@code KafkaPrincipal} of a client. It runs no code of a plugin, so it never blocks. Any thread. */
public final class ForeignPrincipals {
    static final String KAFKA_PRINCIPAL = "common.security.auth.KafkaPrincipal";

    private final ForeignCall create;

    public ForeignPrincipals(PluginLoader plugins) {
        create = plugins.kafka(KAFKA_PRINCIPAL).constructor(String.class, String.class, boolean.class);
    }

    /** The principal builder's own object if there is one, because an authorizer may expect its subclass. */
    public Object of(ClientPrincipal principal) {
        return principal.built() != null
                ? principal.built().object()
                : create.call(
                        principal.type(),
                        principal.name(),
                        principal.proof() == ClientPrincipal.Proof.DELEGATION_TOKEN);
    }
}
