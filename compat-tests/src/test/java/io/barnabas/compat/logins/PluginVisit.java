package io.barnabas.compat.logins;

import java.io.EOFException;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import io.barnabas.broker.client.security.ClientMechanism;
import io.barnabas.broker.client.security.ClientMechanisms;
import io.barnabas.broker.client.security.JaasEntry;
import io.barnabas.broker.client.security.JaasLookup;
import io.barnabas.broker.client.security.OAuthClient;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestAuthority;
import io.barnabas.protocol.message.CreateDelegationTokenRequest;
import io.barnabas.protocol.message.CreateDelegationTokenResponse;
import io.barnabas.protocol.message.DeleteTopicsRequest;
import io.barnabas.protocol.message.DeleteTopicsResponse;
import io.barnabas.protocol.message.SaslAuthenticateRequest;
import io.barnabas.protocol.message.SaslAuthenticateResponse;
import io.barnabas.protocol.message.SaslHandshakeRequest;
import io.barnabas.protocol.message.SaslHandshakeResponse;

/** One connection that never retries, so that a test sees each answer of a listener with plugins. */
final class PluginVisit implements AutoCloseable {
    static final String PASSWORD = "secret";
    static final String ACCEPTED = "accepted";
    static final String CLOSED = "closed";

    final RawClient client;

    PluginVisit(int port) throws IOException {
        client = new RawClient(port);
    }

    static String moduleOf(String mechanism) {
        return switch (mechanism) {
            case "PLAIN" -> JaasLookup.PLAIN_MODULE;
            case "OAUTHBEARER" -> JaasLookup.OAUTH_MODULE;
            default -> JaasLookup.SCRAM_MODULE;
        };
    }

    /** The keys of one mechanism of a listener; with Kafka's default handler if the class is null. */
    static Map<String, String> mechanism(String listener, String mechanism, String handler, String options) {
        var own = new HashMap<>(Map.of("sasl.jaas.config", moduleOf(mechanism) + " required " + options + ";"));
        if (handler != null) {
            own.put("sasl.server.callback.handler.class", handler);
        }
        return TestAuthority.prefixed(
                ("listener.name." + listener + "." + mechanism + ".").toLowerCase(Locale.ROOT), own);
    }

    static ClientMechanism as(String mechanism, String user) {
        return mechanism.equals("OAUTHBEARER")
                ? OAuthClient.withToken(user)
                : with(mechanism, Map.of("username", user, "password", PASSWORD));
    }

    static ClientMechanism with(String mechanism, Map<String, String> options) {
        return ClientMechanisms.of(
                mechanism, SecuritySettings.of(Map.of()), new JaasEntry(moduleOf(mechanism), options));
    }

    /** Logs in on a new connection. Returns the principal, or what the client got instead. */
    static String outcome(int port, ClientMechanism mechanism) throws IOException {
        try (var visit = new PluginVisit(port)) {
            var login = visit.logIn(mechanism);
            if (!login.equals(ACCEPTED)) {
                return login;
            }
            var token = visit.createToken();
            return token.errorCode() == 0
                    ? token.principalType() + ":" + token.principalName()
                    : "error " + token.errorCode();
        } catch (EOFException e) {
            return CLOSED;
        }
    }

    String logIn(ClientMechanism mechanism) throws IOException {
        client.call(new SaslHandshakeRequest().mechanism(mechanism.name()), 1, SaslHandshakeResponse.class);
        var dialog = mechanism.begin(Kdc.HOST);
        var bytes = dialog.respond(new byte[0]);
        while (bytes != null) {
            var response =
                    client.call(new SaslAuthenticateRequest().authBytes(bytes), 2, SaslAuthenticateResponse.class);
            if (response.errorCode() != 0) {
                return response.errorCode() + " " + response.errorMessage();
            }
            bytes = dialog.respond(response.authBytes());
        }
        return ACCEPTED;
    }

    /** The controller answers this, and names the principal as the owner. */
    CreateDelegationTokenResponse createToken() throws IOException {
        return client.call(
                new CreateDelegationTokenRequest().maxLifetimeMs(-1), 2, CreateDelegationTokenResponse.class);
    }

    /** The error code says whether the controller lets this client delete topics. */
    short deleteMissingTopic() throws IOException {
        var request = new DeleteTopicsRequest()
                .topics(List.of(new DeleteTopicsRequest.DeleteTopicState().name("missing")))
                .timeoutMs(30_000);
        return client.call(request, 6, DeleteTopicsResponse.class)
                .responses()
                .get(0)
                .errorCode();
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
