package io.barnabas.compat.plugins.sample;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;

import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.sasl.AuthorizeCallback;

import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerExtensionsValidatorCallback;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallback;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/** A callback handler for all mechanisms. All users have the password of its JAAS option, and some names make it fail. */
public final class DirectoryHandler implements AuthenticateCallbackHandler {
    private static final int ITERATIONS = 4096;

    private String mechanism;
    private String password;

    @Override
    public void configure(Map<String, ?> configs, String saslMechanism, List<AppConfigurationEntry> entries) {
        mechanism = saslMechanism;
        password = (String) entries.get(0).getOptions().get("shared");
    }

    @Override
    public void handle(Callback[] callbacks) throws IOException {
        var user = callbacks[0] instanceof NameCallback name ? lookUp(name.getDefaultName()) : "";
        var callback = callbacks[callbacks.length - 1];
        if (callback instanceof PlainAuthenticateCallback plain) {
            plain.authenticated(user != null && password.equals(new String(plain.password())));
        } else if (callback instanceof ScramCredentialCallback scram) {
            scram.scramCredential(user == null ? null : credential());
        } else if (callback instanceof OAuthBearerValidatorCallback bearer) {
            validate(bearer);
        } else if (callback instanceof OAuthBearerExtensionsValidatorCallback extensions) {
            validate(extensions);
        } else if (callback instanceof AuthorizeCallback ticket) {
            ticket.setAuthorized(ticket.getAuthenticationID().startsWith("alice@"));
        }
    }

    private static void validate(OAuthBearerValidatorCallback bearer) throws IOException {
        if (lookUp(bearer.tokenValue()) == null) {
            bearer.error("insufficient_scope", "kafka", null);
        } else {
            bearer.token(new NameValidator().validate(bearer.tokenValue()));
        }
    }

    private static void validate(OAuthBearerExtensionsValidatorCallback extensions) {
        var tenant = extensions.inputExtensions().map().get("tenant");
        if ("closed".equals(tenant)) {
            extensions.error("tenant", "has left");
        } else if ("shop".equals(tenant)) {
            extensions.valid("tenant");
        }
    }

    /** Null for an unknown user. For {@code port-N}, waits until the test on that port closes the connection. */
    static String lookUp(String user) throws IOException {
        if (user.startsWith("port-")) {
            try (var socket =
                    new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(user.substring("port-".length())))) {
                socket.getInputStream().readAllBytes();
            }
        }
        return switch (user) {
            case "unknown" -> null;
            case "locked" -> throw new SaslAuthenticationException("The account is locked");
            case "offline" -> throw new IOException("hidden detail");
            case "buggy" -> throw new IllegalStateException("hidden detail");
            default -> user;
        };
    }

    private ScramCredential credential() throws IOException {
        try {
            return new ScramFormatter(ScramMechanism.forMechanismName(mechanism))
                    .generateCredential(password, ITERATIONS);
        } catch (NoSuchAlgorithmException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void close() {}
}
