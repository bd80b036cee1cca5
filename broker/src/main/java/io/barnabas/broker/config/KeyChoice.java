package io.barnabas.broker.config;

import java.security.Principal;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.X509KeyManager;

import io.barnabas.broker.client.security.KeyStores.Identity;

/**
 * Says which of a keystore's keys its key manager may show. SunX509, the default, always takes the same key of each
 * type, whatever its dates and purposes. PKIX chooses for each connection, so it may show any.
 */
record KeyChoice(List<Identity> identities, KeyManagerFactory factory) {
    List<Identity> ofServer() {
        return chosen(type -> manager().chooseServerAlias(type, null, null));
    }

    /** For a server that names these authorities in its request for a certificate. */
    List<Identity> ofClient(List<X509Certificate> authorities) {
        var issuers = authorities.stream()
                .map(X509Certificate::getSubjectX500Principal)
                .toArray(Principal[]::new);
        var issued = chosen(type -> manager().chooseClientAlias(new String[] {type}, issuers, null));
        // The client then shows none. Its keys are still the ones to explain why.
        return issued.isEmpty() ? identities : issued;
    }

    private List<Identity> chosen(UnaryOperator<String> aliasOfType) {
        if (identities.size() < 2 || !factory.getAlgorithm().equalsIgnoreCase("SunX509")) {
            return identities;
        }
        var aliases = identities.stream()
                .map(identity -> aliasOfType.apply(identity.key().getAlgorithm()))
                .filter(Objects::nonNull)
                .toList();
        return identities.stream()
                .filter(identity -> aliases.contains(identity.alias()))
                .toList();
    }

    /** The keys for either end of a connection, those of the server first. */
    List<Identity> ofBothEnds(List<X509Certificate> authorities) {
        return Stream.concat(ofServer().stream(), ofClient(authorities).stream())
                .distinct()
                .toList();
    }

    private X509KeyManager manager() {
        return (X509KeyManager) factory.getKeyManagers()[0];
    }
}
