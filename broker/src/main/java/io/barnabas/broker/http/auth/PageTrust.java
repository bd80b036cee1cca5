package io.barnabas.broker.http.auth;

import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.barnabas.broker.client.security.ClientSecurity;
import io.barnabas.broker.client.security.KeyStores;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.client.security.SettingsException;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

/** The TLS with which the page connects to brokers. It trusts what the node trusts, and the node's own issuers. */
final class PageTrust implements Supplier<ClientSecurity> {
    /** Renewed stores are read after this time. Until then, connections resume their TLS sessions. */
    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final String HOST_CHECK = "ssl.endpoint.identification.algorithm";

    private final Supplier<BrokerConfig> config;
    private final String listenerName;
    private ClientSecurity kept;
    private long readAtNanos;

    /** @param config the node's configuration with its dynamic configs */
    PageTrust(Supplier<BrokerConfig> config, String listenerName) {
        this.config = config;
        this.listenerName = listenerName;
    }

    @Override
    public synchronized ClientSecurity get() {
        if (kept == null || System.nanoTime() - readAtNanos > KEPT_NANOS) {
            try {
                kept = read(config.get().securityOf(listenerName));
            } catch (SettingsException e) {
                // The files may be in the middle of their renewal. The listener reports lasting faults in the log.
                if (kept == null) {
                    throw new ApiException(ErrorCode.INVALID_CONFIG, "The certificates of this node cannot be read.");
                }
            }
            readAtNanos = System.nanoTime();
        }
        return kept;
    }

    private static ClientSecurity read(SecuritySettings ofListener) {
        var trusted = new ArrayList<>(KeyStores.trusted(ofListener).orElse(List.of()));
        KeyStores.identities(ofListener).forEach(identity -> trusted.addAll(identity.chain()));
        var keys = new HashMap<String, String>();
        if (!trusted.isEmpty()) {
            keys.put("ssl.truststore.type", "PEM");
            keys.put(
                    "ssl.truststore.certificates",
                    trusted.stream().map(PageTrust::pem).collect(Collectors.joining()));
        }
        if (ofListener.has(HOST_CHECK)) {
            keys.put(HOST_CHECK, ofListener.text(HOST_CHECK).orElse(""));
        }
        return ClientSecurity.tls(SecuritySettings.of(keys));
    }

    private static String pem(X509Certificate certificate) {
        try {
            return "-----BEGIN CERTIFICATE-----\n" + Base64.getMimeEncoder().encodeToString(certificate.getEncoded())
                    + "\n-----END CERTIFICATE-----\n";
        } catch (CertificateEncodingException e) {
            throw new SettingsException("A certificate cannot be encoded.", e);
        }
    }
}
