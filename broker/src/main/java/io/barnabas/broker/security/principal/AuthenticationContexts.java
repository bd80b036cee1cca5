package io.barnabas.broker.security.principal;

import java.net.InetAddress;
import java.util.Optional;

import javax.net.ssl.SSLSession;
import javax.security.sasl.SaslServer;

import io.barnabas.broker.config.Listener;
import io.barnabas.broker.plugin.ForeignCall;
import io.barnabas.broker.plugin.PluginLoader;

/** Makes what a principal builder learns about a client of one listener. Any thread. */
final class AuthenticationContexts {
    static final String AUTH = "common.security.auth.";

    private final String listener;
    private final Object protocol;
    private final ForeignCall plaintext;
    private final ForeignCall ssl;
    private final ForeignCall sasl;

    AuthenticationContexts(PluginLoader plugins, Listener listener) {
        this.listener = listener.name();
        var protocols = plugins.kafka(AUTH + "SecurityProtocol");
        protocol = protocols.constant(listener.protocol().name());
        plaintext = plugins.kafka(AUTH + "PlaintextAuthenticationContext").constructor(InetAddress.class, String.class);
        ssl = plugins.kafka(AUTH + "SslAuthenticationContext")
                .constructor(SSLSession.class, InetAddress.class, String.class);
        sasl = plugins.kafka(AUTH + "SaslAuthenticationContext")
                .constructor(SaslServer.class, protocols.type(), InetAddress.class, String.class, Optional.class);
    }

    Object withoutSasl(InetAddress client, Optional<SSLSession> tls) {
        return tls.isPresent() ? ssl.call(tls.get(), client, listener) : plaintext.call(client, listener);
    }

    Object afterSasl(InetAddress client, Optional<SSLSession> tls, SaslServer server) {
        return sasl.call(server, protocol, client, listener, tls);
    }
}
