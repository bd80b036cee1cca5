package io.barnabas.broker.config;

import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

import javax.net.ssl.X509TrustManager;

import io.barnabas.broker.client.security.KeyStores.Identity;
import io.barnabas.broker.client.security.SettingsException;
import io.barnabas.broker.config.TlsListener.ClientCertificates;
import io.barnabas.broker.text.Escapes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Kafka's rules for the stores of a listener, which keep a renewal from locking out clients or other nodes. A check that
 * fails throws {@link SettingsException}.
 */
public final class TlsChecks {
    private static final Logger LOG = LoggerFactory.getLogger(TlsChecks.class);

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
        for (var before : old.identities()) {
            if (next.identities().stream().noneMatch(after -> keeps.test(before.certificate(), after.certificate()))) {
                throw new SettingsException("The new keystore does not keep " + what + " of " + before + hint);
            }
        }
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
            throw new SettingsException("The listener " + judge.listener() + " connects nodes, but " + otherwise + ", "
                    + shown.identities().get(0) + ": " + reason + ".");
        });
    }

    /** Why one side accepts none of the other's certificates; empty if it accepts one, or if there are none. */
    private static Optional<String> distrust(TlsMaterial judge, TlsMaterial shown) {
        var reasons = shown.identities().stream()
                .flatMap(identity -> distrust(judge, identity).stream())
                .toList();
        return reasons.size() < shown.identities().size()
                ? Optional.empty()
                : reasons.stream().findFirst();
    }

    private static Optional<String> distrust(TlsMaterial judge, Identity identity) {
        var manager = (X509TrustManager) judge.trustManagers().getTrustManagers()[0];
        var chain = identity.chain().toArray(X509Certificate[]::new);
        try {
            // TLS 1.3 checks with this type, too.
            manager.checkServerTrusted(chain, "UNKNOWN");
            if (judge.clientCertificates() != ClientCertificates.NONE) {
                manager.checkClientTrusted(chain, identity.key().getAlgorithm());
            }
            return Optional.empty();
        } catch (CertificateException e) {
            return Optional.of(TlsFailures.explain(e));
        }
    }

    /**
     * Checks a change of dynamic configs. Whoever asks for it can name any file, so the answer is the same for all
     * mistakes, and only the log has the reason.
     */
    static void checkChange(BrokerConfig current, BrokerConfig next) {
        var before = TlsListener.allOf(current);
        var after = TlsListener.allOf(next);
        for (int i = 0; i < after.size(); i++) {
            try {
                if (!after.get(i).equals(before.get(i))) {
                    checkChange(before.get(i), new TlsMaterial(after.get(i)));
                }
            } catch (SettingsException e) {
                LOG.warn(
                        "Refusing new TLS settings for the listener {}. {}",
                        after.get(i),
                        Escapes.name(e.getMessage()));
                throw new ConfigException("Invalid dynamic configuration: the listener " + after.get(i)
                        + " cannot use these TLS settings. The log of broker " + current.nodeId() + " has the reason.");
            }
        }
    }

    private static void checkChange(TlsListener before, TlsMaterial next) {
        checkAlone(next);
        TlsMaterial old;
        try {
            old = new TlsMaterial(before);
        } catch (SettingsException e) {
            // The old files are gone. The listener still compares the names when it takes the new ones.
            return;
        }
        checkNames(old, next);
        checkMixedCluster(old, next);
    }
}
