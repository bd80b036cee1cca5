package io.barnabas.compat.plugins.sample;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;

import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.SaslAuthenticationContext;
import org.apache.kafka.common.security.auth.SslAuthenticationContext;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Puts all that it learns about a client into the name of its principal. Some names make one of its methods fail. */
public final class TeamBuilder implements KafkaPrincipalBuilder, Configurable {
    private Map<String, ?> configs;

    /** Kafka allows this, because each connection has its own builder. */
    private KafkaPrincipal remembered;

    @Override
    public void configure(Map<String, ?> given) {
        configs = given;
    }

    @Override
    public KafkaPrincipal build(AuthenticationContext context) {
        try {
            if (remembered == null) {
                remembered = new KafkaPrincipal("Team", context.listenerName() + "/" + nameOf(context));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        failFor("unbuildable", remembered.getName());
        return remembered;
    }

    private String nameOf(AuthenticationContext context) throws IOException {
        if (context instanceof SslAuthenticationContext ssl) {
            return ssl.session().getPeerPrincipal().getName();
        }
        if (context instanceof SaslAuthenticationContext sasl) {
            var server = sasl.server();
            return server.getClass().getSimpleName() + "/" + server.getAuthorizationID()
                    + (server.getNegotiatedProperty("tenant") instanceof String tenant ? "@" + tenant : "")
                    + (sasl.sslSession().isPresent() ? "/" + sasl.securityProtocol() : "");
        }
        return configs.get("team.of." + context.listenerName()) instanceof String team
                ? DirectoryHandler.lookUp(team)
                : context.clientAddress().getHostAddress();
    }

    @Override
    public byte[] serialize(KafkaPrincipal principal) {
        failFor("unwritable", principal.getName());
        return principal.getName().getBytes(UTF_8);
    }

    /** The boss becomes a guest, which shows that the controller uses this result. */
    @Override
    public KafkaPrincipal deserialize(byte[] bytes) {
        var name = new String(bytes, UTF_8);
        failFor("unreadable", name);
        return new KafkaPrincipal("Team", name.endsWith("/boss") ? "guest" : name);
    }

    private static void failFor(String user, String name) {
        if (name.endsWith("/" + user)) {
            throw new SerializationException("hidden detail");
        }
    }
}
