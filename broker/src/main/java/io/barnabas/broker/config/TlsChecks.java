package io.barnabas.broker.config;

import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

import javax.net.ssl.X509TrustManager;

import io.barnabas.broker.client.security.KeyStores.Identity;
import io.barnabas.broker.client.security.SettingsException;
import io.barnabas.broker.config.TlsListener.ClientCertificates;

/**
 * Kafka's rules for the stores of a listener, which keep a renewal from locking out clients or other nodes. A check that
 * fails throws {@link SettingsException}.
 */
public final class TlsChecks {
    private TlsChecks() {}

    /** Brokers with the same stores must be able to connect to each other. */
    public static void checkAlone(TlsMaterial material) {
        if (material.listener().use() == TlsListener.Use.BROKERS) {
            checkTrust(material, material, "does not trust its own certificate");
        }
    }

    /** Clients must find the same names in the new certificate, and ACLs the same principal. */
    public static void checkNames(TlsMaterial old, TlsMaterial next) {
        var listener = next.listener();
        if (old.identities().isEmpty() != next.identities().isEmpty()
                || (old.trusted().isEmpty() && next.trusted().isPresent())) {
            throw new SettingsException("Adding or removing a store of the listener " + listener + " takes a restart.");
        }
        if (old.trusted().isPresent() && next.trusted().isEmpty()) {
            throw new SettingsException(
                    "Without its truststore, the listener " + listener + " would trust every public authority.");
        }
        checkKept(old, next, "ssl.allow.dn.changes", "the distinguished name", TlsChecks::hasSameSubject);
        checkKept(old, next, "ssl.allow.san.changes", "all subject alternative names", TlsChecks::hasAllHosts);
    }

    private static void checkKept(
            TlsMaterial old,
            TlsMaterial next,
            String allowingKey,
            String what,
            BiPredicate<X509Certificate, X509Certificate> keeps) {
        if (next.listener().settings().flag(allowingKey, false)) {
            return;
        }
        var hint = ". Restart the node to use it, or start nodes with " + allowingKey + "=true.";
        if (old.identities().size() != next.identities().size()) {
            throw new SettingsException(
                    "The new keystore has " + next.identities().size() + " keys in place of "
                            + old.identities().size() + hint);
        }
        // With other aliases, the key manager may choose a key that was only left over.
        firstLost(old.identities(), next.identities(), keeps)
                .or(() -> firstLost(old.keyChoice().ofServer(), next.keyChoice().ofServer(), keeps))
                .ifPresent(lost -> {
                    throw new SettingsException("The new keystore does not keep " + what + " of " + lost + hint);
                });
    }

    private static Optional<Identity> firstLost(
            List<Identity> old, List<Identity> next, BiPredicate<X509Certificate, X509Certificate> keeps) {
        return old.stream()
                .filter(before ->
                        next.stream().noneMatch(after -> keeps.test(before.certificate(), after.certificate())))
                .findFirst();
    }

    private static boolean hasSameSubject(X509Certificate before, X509Certificate after) {
        var subject = before.getSubjectX500Principal();
        return subject.equals(after.getSubjectX500Principal())
                || subject.getName()
                        .equalsIgnoreCase(after.getSubjectX500Principal().getName());
    }

    private static boolean hasAllHosts(X509Certificate before, X509Certificate after) {
        return hostsOf(after).containsAll(hostsOf(before));
    }

    private static List<String> hostsOf(X509Certificate certificate) {
        try {
            // Names of other kinds than text are arrays, which are never equal.
            return Optional.ofNullable(certificate.getSubjectAlternativeNames()).stream()
                    .flatMap(Collection::stream)
                    .filter(name -> name.get(1) instanceof String)
                    .map(name -> name.get(0) + ":" + name.get(1))
                    .toList();
        } catch (CertificateParsingException e) {
            throw new SettingsException("A certificate has malformed subject alternative names.", e);
        }
    }

    /**
     * Nodes are renewed one by one, so those with the old stores and those with the new ones must trust each other.
     * Nothing is lost if the old ones do not even trust themselves, as after an expiry.
     */
    public static void checkMixedCluster(TlsMaterial old, TlsMaterial next) {
        if (next.listener().connects() && distrust(old, old).isEmpty()) {
            checkTrust(old, next, "would not trust the new certificate on nodes with the old truststore");
            checkTrust(next, old, "would not trust the old certificate of other nodes with the new truststore");
            checkTrust(next, next, "would not trust its own certificate");
        }
    }

    private static void checkTrust(TlsMaterial judge, TlsMaterial shown, String otherwise) {
        distrust(judge, shown).ifPresent(reason -> {
            throw new SettingsException(
                    "The listener " + judge.listener() + " connects nodes, but " + otherwise + ", " + reason + ".");
        });
    }

    /**
     * Why one side accepts none of the certificates that the other shows as a server, or none of those that it shows as
     * a client. Each end may have a key of its own. Empty if both are accepted, or if there are no keys.
     */
    private static Optional<String> distrust(TlsMaterial judge, TlsMaterial shown) {
        var manager = (X509TrustManager) judge.trustManagers().getTrustManagers()[0];
        // TLS 1.3 checks with this type, too.
        var ofServer =
                distrust(shown.keyChoice().ofServer(), (chain, type) -> manager.checkServerTrusted(chain, "UNKNOWN"));
        return ofServer.isPresent() || judge.clientCertificates() == ClientCertificates.NONE
                ? ofServer
                : distrust(
                        shown.keyChoice().ofClient(List.of(manager.getAcceptedIssuers())), manager::checkClientTrusted);
    }

    private interface ChainCheck {
        void check(X509Certificate[] chain, String keyType) throws CertificateException;
    }

    private static Optional<String> distrust(List<Identity> identities, ChainCheck check) {
        var reasons = new ArrayList<String>();
        for (var identity : identities) {
            try {
                check.check(
                        identity.chain().toArray(X509Certificate[]::new),
                        identity.key().getAlgorithm());
                return Optional.empty();
            } catch (CertificateException e) {
                reasons.add(identity + ": " + ServerTlsFailures.explain(e));
            }
        }
        return reasons.stream().findFirst();
    }
}
