package io.barnabas.broker.security.sasl.kerberos;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;

import io.barnabas.broker.client.security.JaasLookup;
import io.barnabas.broker.client.security.KerberosSupport;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.client.security.SettingsException;
import io.barnabas.broker.config.Listener;
import io.barnabas.broker.plugin.PluginException;
import io.barnabas.broker.request.ClientPrincipal;
import io.barnabas.broker.security.sasl.mechanism.PluginRefusals;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism;

/** Lets clients log in with a Kerberos ticket (RFC 4752). The keytab is enough for that, so the KDC is never asked. */
public final class KerberosServer implements ServerMechanism {

    /** Active Directory, whose tickets list a user's groups, stays below 64 KiB. */
    private static final int MAX_BYTES = 128 * 1024;

    /**
     * Kerberos errors that go away on a retry: the client (21) or its ticket (33) is not valid yet, or a replay (34),
     * for which two logins in the same instant can be mistaken. As in Kafka, they close the connection without a
     * response, so that the client retries. The JDK exposes the code only in the message of its exception.
     */
    private static final Pattern PASSES_BY_ITSELF = Pattern.compile("\\((21|33|34)\\)");

    private final Subject keys;
    private final String service;
    private final Function<String, Optional<String>> userOf;
    private final CallbackHandler authorization;

    private KerberosServer(
            Subject keys, String service, Function<String, Optional<String>> userOf, CallbackHandler authorization) {
        this.keys = keys;
        this.service = service;
        this.userOf = userOf;
        this.authorization = authorization;
    }

    public static KerberosServer of(SecuritySettings listenerSettings, Listener listener) {
        var settings = listenerSettings.ofMechanism(KerberosSupport.MECHANISM);
        KerberosSupport.checkLoginClasses(settings);
        var keys = KerberosSupport.withKeytab(
                JaasLookup.ofServer(listenerSettings, listener.name(), KerberosSupport.MECHANISM));
        var service = keys.getPrincipals().iterator().next().getName().split("[/@]", 2)[0];
        var server = new KerberosServer(
                keys, service, new NameRules(settings, defaultRealm())::userOf, KerberosServer::authorize);
        try {
            server.newDialog().dispose();
        } catch (SaslException e) {
            throw new SettingsException("GSSAPI cannot accept logins: " + KerberosSupport.reasonOf(e), e);
        }
        return server;
    }

    /** For a listener whose principal builder decides the names. */
    public KerberosServer withoutNameRules() {
        return new KerberosServer(keys, service, Optional::of, authorization);
    }

    /** Lets a callback handler decide whether, and as whom, the owner of a valid ticket logs in. */
    public KerberosServer authorizingBy(CallbackHandler handler) {
        return new KerberosServer(keys, service, userOf, handler);
    }

    /** The default realm of krb5.conf. Empty if there is none; the rule DEFAULT then matches no principal. */
    private static String defaultRealm() {
        try {
            return new KerberosPrincipal("anybody").getRealm();
        } catch (IllegalArgumentException e) {
            return "";
        }
    }

    /** Passes no host name, so the JDK asks no name server and accepts tickets for the principal in {@link #keys}. */
    private SaslServer newDialog() throws SaslException {
        var server = KerberosSupport.callAs(
                keys, () -> Sasl.createSaslServer(KerberosSupport.MECHANISM, service, null, Map.of(), authorization));
        if (server == null) {
            throw new SaslException("this Java runtime lacks the module jdk.security.jgss");
        }
        return server;
    }

    /**
     * Ignores the authorization id and takes the principal of the ticket. A different id is not refused, because some
     * clients send their short name in it.
     */
    private static void authorize(Callback[] callbacks) throws UnsupportedCallbackException {
        for (var callback : callbacks) {
            if (!(callback instanceof AuthorizeCallback request)) {
                throw new UnsupportedCallbackException(callback);
            }
            request.setAuthorized(true);
            request.setAuthorizedID(request.getAuthenticationID());
        }
    }

    @Override
    public Dialog begin() {
        return new Login();
    }

    private final class Login implements Dialog {
        /** Null until the client has sent something. */
        private SaslServer server;

        @Override
        public Step accept(byte[] token) {
            if (token.length > MAX_BYTES) {
                return Refusal.invalid("the Kerberos message has more than " + MAX_BYTES + " bytes");
            }
            try {
                if (server == null) {
                    server = newDialog();
                }
                var response = KerberosSupport.callAs(keys, () -> server.evaluateResponse(token));
                var bytes = ByteBuffer.wrap(response == null ? new byte[0] : response);
                return server.isComplete() ? conclude(server.getAuthorizationID(), bytes) : new Challenge(bytes);
            } catch (PluginException e) {
                return PluginRefusals.of(e);
            } catch (SaslException | RuntimeException e) {
                var reason = KerberosSupport.reasonOf(e);
                return PASSES_BY_ITSELF.matcher(reason).find() ? new Refusal(null, reason) : Refusal.invalid(reason);
            }
        }

        @Override
        public Optional<SaslServer> server() {
            return Optional.ofNullable(server);
        }

        private Step conclude(String principal, ByteBuffer bytes) {
            return userOf.apply(principal)
                    .<Step>map(user -> new Success(
                            bytes, ClientPrincipal.user(user, ClientPrincipal.Proof.CREDENTIALS), Long.MAX_VALUE))
                    .orElseGet(() -> Refusal.invalid(NameRules.KEY + " gives no user's name for " + principal));
        }

        @Override
        public void close() {
            try {
                if (server != null) {
                    server.dispose();
                }
            } catch (SaslException e) {
                throw new IllegalStateException("the JDK could not forget a session key", e);
            }
        }
    }
}
