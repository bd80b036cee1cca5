package io.barnabas.broker.pool;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.HexFormat;

/** Stands in for the principal of a client that has not logged in. */
public final class AddressGroups {
    private static final int IPV6_NETWORK_BYTES = 8;

    private AddressGroups() {}

    /** Equal for the addresses that count as one: in a network of IPv6, a machine can choose its addresses. */
    public static String of(InetAddress address) {
        var bytes = address.getAddress();
        return HexFormat.of().formatHex(bytes, 0, address instanceof Inet6Address ? IPV6_NETWORK_BYTES : bytes.length);
    }
}
