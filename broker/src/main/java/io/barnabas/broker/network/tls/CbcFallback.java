package io.barnabas.broker.network.tls;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

import io.barnabas.broker.config.TlsMaterial;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslHandler;

import static java.util.Map.entry;

/**
 * Gives the JDK's engine to a client that offers CBC suites with SHA-2, which Java enables and BoringSSL lacks, and
 * nothing that BoringSSL serves. Suites with DHE stay off: a stranger could make the node compute keys of 8,192 bits.
 * Immutable.
 */
final class CbcFallback {
    /** The numbers are from IANA's registry of TLS cipher suites. */
    private static final Map<String, Integer> OF_JDK = Map.of(
            "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256", 0xC023,
            "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384", 0xC024,
            "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256", 0xC027,
            "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA384", 0xC028,
            "TLS_RSA_WITH_AES_128_CBC_SHA256", 0x003C,
            "TLS_RSA_WITH_AES_256_CBC_SHA256", 0x003D);

    private static final Map<String, Integer> OF_BORING_SSL = Map.ofEntries(
            entry("TLS_AES_128_GCM_SHA256", 0x1301),
            entry("TLS_AES_256_GCM_SHA384", 0x1302),
            entry("TLS_CHACHA20_POLY1305_SHA256", 0x1303),
            entry("TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256", 0xC02B),
            entry("TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384", 0xC02C),
            entry("TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256", 0xCCA9),
            entry("TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA", 0xC009),
            entry("TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA", 0xC00A),
            entry("TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", 0xC02F),
            entry("TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384", 0xC030),
            entry("TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256", 0xCCA8),
            entry("TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA", 0xC013),
            entry("TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA", 0xC014),
            entry("TLS_RSA_WITH_AES_128_GCM_SHA256", 0x009C),
            entry("TLS_RSA_WITH_AES_256_GCM_SHA384", 0x009D),
            entry("TLS_RSA_WITH_AES_128_CBC_SHA", 0x002F),
            entry("TLS_RSA_WITH_AES_256_CBC_SHA", 0x0035));

    /** In a ClientHello, the session id follows the headers of record and message, the version and 32 random bytes. */
    private static final int SESSION_ID_AT = 5 + 4 + 2 + 32;

    private final TlsMaterial material;
    private final List<String> suites;
    /** Sorted. */
    private final int[] ofJdk;

    private final int[] ofBoringSsl;

    CbcFallback(TlsMaterial material) {
        this.material = material;
        suites = usable(OF_JDK::containsKey);
        ofJdk = suites.stream().mapToInt(OF_JDK::get).sorted().toArray();
        ofBoringSsl = usable(OF_BORING_SSL::containsKey).stream()
                .mapToInt(OF_BORING_SSL::get)
                .sorted()
                .toArray();
    }

    /** The listener's suites for which it has the protocol and a key. */
    private List<String> usable(Predicate<String> ofEngine) {
        return material.ciphers().stream()
                .filter(ofEngine)
                .filter(suite -> TlsMaterial.isOfTls13(suite)
                        ? material.protocols().contains(TlsMaterial.TLS_1_3)
                        : material.protocols().contains("TLSv1.2") && hasKey(suite.contains("_ECDSA_") ? "EC" : "RSA"))
                .toList();
    }

    private boolean hasKey(String algorithm) {
        return material.identities().stream()
                .anyMatch(identity -> identity.key().getAlgorithm().equals(algorithm));
    }

    /**
     * Whether a client needs this engine. It reads up to the first suite that BoringSSL serves, and checks nothing: the
     * engine that gets the bytes does.
     *
     * @param hello the first bytes of a connection. The suites are among the first few hundred
     */
    boolean isNeededBy(ByteBuf hello) {
        int end = hello.writerIndex();
        int at = hello.readerIndex() + SESSION_ID_AT;
        if (at >= end) {
            return false;
        }
        at += 1 + hello.getUnsignedByte(at);
        if (at + Short.BYTES > end) {
            return false;
        }
        int endOfSuites = at + Short.BYTES + hello.getUnsignedShort(at);
        if (endOfSuites > end) {
            return false;
        }
        boolean offersOne = false;
        for (at += Short.BYTES; at + Short.BYTES <= endOfSuites; at += Short.BYTES) {
            int suite = hello.getUnsignedShort(at);
            if (Arrays.binarySearch(ofBoringSsl, suite) >= 0) {
                return false;
            }
            offersOne |= Arrays.binarySearch(ofJdk, suite) >= 0;
        }
        return offersOne;
    }

    SslHandler server(ByteBufAllocator buffers, Executor tasks) {
        var parameters = material.parameters(false);
        parameters.setProtocols(new String[] {"TLSv1.2"});
        parameters.setCipherSuites(suites.toArray(String[]::new));
        var engine = material.context().createSSLEngine();
        engine.setUseClientMode(false);
        engine.setSSLParameters(parameters);
        return new SslHandler(engine, tasks);
    }
}
