package io.barnabas.broker.security.sasl.foreign;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Supplier;

import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;

import io.barnabas.broker.client.security.ScramAlgorithm;
import io.barnabas.broker.plugin.PluginException;
import io.barnabas.broker.plugin.PluginLoader;
import io.barnabas.broker.request.ClientPrincipal;
import io.barnabas.broker.request.ClientPrincipal.Proof;
import io.barnabas.broker.security.principal.LoginPluginLimits;
import io.barnabas.broker.security.sasl.mechanism.PluginRefusals;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism.Challenge;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism.Dialog;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism.Refusal;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism.Step;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism.Success;

/** One login on a SASL server of kafka-clients. Only {@link #accept} runs code of a plugin. */
final class ForeignDialog implements Dialog {

    private final PluginLoader plugins;
    private final int maxBytes;
    private final Supplier<Object> create;

    /** Null until the client has sent something. */
    private SaslServer server;

    ForeignDialog(PluginLoader plugins, int maxBytes, Supplier<Object> create) {
        this.plugins = plugins;
        this.maxBytes = maxBytes;
        this.create = create;
    }

    @Override
    public Step accept(byte[] token) {
        if (token.length > maxBytes) {
            return Refusal.invalid("its message has more than " + maxBytes + " bytes");
        }
        try {
            return plugins.call("A login", () -> evaluate(token));
        } catch (PluginException e) {
            return PluginRefusals.of(e);
        }
    }

    private Step evaluate(byte[] token) throws SaslException {
        if (server == null) {
            server = (SaslServer) create.get();
        }
        var response = server.evaluateResponse(token);
        var bytes = ByteBuffer.wrap(response == null ? new byte[0] : response);
        if (!server.isComplete()) {
            return new Challenge(bytes);
        }
        var name = server.getAuthorizationID();
        if (name == null || name.length() > LoginPluginLimits.MAX_TEXT_CHARS) {
            return Refusal.invalid(
                    "the name is missing, or has more than " + LoginPluginLimits.MAX_TEXT_CHARS + " characters");
        }
        boolean isToken = ScramAlgorithm.named(server.getMechanismName()).isPresent()
                && Boolean.parseBoolean((String) server.getNegotiatedProperty("tokenauth"));
        return new Success(
                bytes,
                ClientPrincipal.user(name, isToken ? Proof.DELEGATION_TOKEN : Proof.CREDENTIALS),
                server.getNegotiatedProperty("CREDENTIAL.LIFETIME.MS") instanceof Long endMs ? endMs : Long.MAX_VALUE);
    }

    @Override
    public Optional<SaslServer> server() {
        return Optional.ofNullable(server);
    }
}
