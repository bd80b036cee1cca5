package io.barnabas.broker.client.security;

import java.io.IOException;
import java.net.InetAddress;
import java.util.Map;

import javax.security.auth.Subject;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;

import io.barnabas.broker.text.TerminalEscapes;

/** Logs in with a Kerberos ticket (RFC 4752). The broker must prove who it is too. */
public final class KerberosClient implements ClientMechanism {
    private final String service;
    private final CredentialRenewal<Subject> ticket;

    private KerberosClient(String service, CredentialRenewal<Subject> ticket) {
        this.service = service;
        this.ticket = ticket;
    }

    /** Checks the settings. The KDC is not asked before the first login, so a node can start without it. */
    public static ClientMechanism of(SecuritySettings settings, JaasEntry jaas) {
        var own = settings.ofMechanism(KerberosSupport.MECHANISM);
        KerberosSupport.checkLoginClasses(own);
        KafkaClasses.named(own, "sasl.client.callback.handler.class", "kerberos.KerberosClientCallbackHandler");
        var service = KerberosSupport.serviceName(own, jaas);
        var backoff = CredentialRenewal.backoff(own, "sasl.login");
        return new KerberosClient(
                service, new CredentialRenewal<>("the Kerberos ticket", new KerberosTickets(own, jaas), backoff));
    }

    @Override
    public String name() {
        return KerberosSupport.MECHANISM;
    }

    @Override
    public Dialog begin(String host) throws IOException {
        var subject = ticket.get();
        // Principals have names. As in Kafka's client, only an IP address is looked up.
        var name = InetAddress.getByName(host).getHostName();
        var client = Sasl.createSaslClient(
                new String[] {KerberosSupport.MECHANISM}, null, service, name, Map.of(Sasl.SERVER_AUTH, "true"), null);
        if (client == null) {
            throw new IOException("This Java runtime lacks the module jdk.security.jgss, which GSSAPI needs.");
        }
        return challenge -> respond(subject, client, service + "/" + name, challenge);
    }

    private static byte[] respond(Subject subject, SaslClient client, String broker, byte[] challenge)
            throws IOException {
        if (client.isComplete()) {
            client.dispose();
            return null;
        }
        try {
            var response = KerberosSupport.callAs(subject, () -> client.evaluateChallenge(challenge));
            return response == null ? new byte[0] : response;
        } catch (SaslException | RuntimeException e) {
            var reason = TerminalEscapes.name(KerberosSupport.reasonOf(e));
            throw new IOException("The Kerberos login at " + broker + " failed (" + reason + ").", e);
        }
    }

    @Override
    public void close() {
        ticket.close();
    }
}
