package io.barnabas.broker.tool.mirror.access;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.acl.ClientHost;

/** Chooses one address for each set of clients that the hosts of some ACLs treat alike. */
final class HostSamples {
    /** The addresses of an ACL's host, without the end. */
    private record Span(String host, int bytes, BigInteger first, BigInteger end) {
        static Span of(String host, byte[] address, int fixedBits) {
            int free = address.length * Byte.SIZE - fixedBits;
            var network = new BigInteger(1, address).shiftRight(free);
            return new Span(
                    host,
                    address.length,
                    network.shiftLeft(free),
                    network.add(BigInteger.ONE).shiftLeft(free));
        }

        boolean has(int ofBytes, BigInteger address) {
            return bytes == ofBytes && first.compareTo(address) <= 0 && address.compareTo(end) < 0;
        }
    }

    private HostSamples() {}

    /** The samples, by the narrowest host that has each. The wildcard comes first, and stands for all other hosts. */
    static SortedMap<String, ClientHost> of(Collection<String> hosts) {
        List<Span> spans = new ArrayList<>();
        new TreeSet<>(hosts).forEach(host -> span(host).ifPresent(spans::add));
        spans.sort(Comparator.comparing(span -> span.end().subtract(span.first())));
        spans.add(Span.of(AclBinding.WILDCARD, new byte[4], 0));
        spans.add(Span.of(AclBinding.WILDCARD, new byte[16], 0));
        SortedMap<String, ClientHost> samples = new TreeMap<>();
        // The hosts that match can change only where one of them begins or ends.
        for (var span : spans) {
            for (var border : List.of(span.first(), span.end())) {
                spans.stream()
                        .filter(other -> other.has(span.bytes(), border))
                        .findFirst()
                        .ifPresent(narrowest -> samples.putIfAbsent(narrowest.host(), client(span.bytes(), border)));
            }
        }
        return samples;
    }

    /** Empty for a host that matches no client, such as a name or another spelling of an address. */
    private static Optional<Span> span(String host) {
        var parts = host.split("/", 2);
        var address = ClientHost.parse(parts[0]);
        int bits = address.length * Byte.SIZE;
        if (bits == 0) {
            return Optional.empty();
        } else if (parts.length == 1) {
            return Optional.of(Span.of(host, address, bits))
                    .filter(span ->
                            client(span.bytes(), span.first()).toString().equals(host));
        }
        return Optional.of(parts[1])
                .filter(length -> length.matches("\\+?0*\\d{1,3}"))
                .map(Integer::valueOf)
                .filter(length -> length <= bits)
                .map(length -> Span.of(host, address, length));
    }

    private static ClientHost client(int bytes, BigInteger number) {
        var address = new byte[bytes];
        for (int i = 0; i < bytes; i++) {
            address[i] = number.shiftRight((bytes - 1 - i) * Byte.SIZE).byteValue();
        }
        try {
            return new ClientHost(InetAddress.getByAddress(address));
        } catch (UnknownHostException e) {
            throw new IllegalStateException("An address has 4 or 16 bytes.", e);
        }
    }
}
