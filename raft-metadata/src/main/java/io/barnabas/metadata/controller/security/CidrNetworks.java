package io.barnabas.metadata.controller.security;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;

/** Checks networks in CIDR notation, which ACLs may have as their host (KIP-1276). Never asks a name server. */
final class CidrNetworks {
    private static final Pattern IPV4 = Pattern.compile("(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})/(\\d{1,2})");
    private static final Pattern PREFIX_LENGTH = Pattern.compile("[+-]?[0-9]{1,9}");
    private static final int IPV4_BITS = 32;
    private static final int IPV6_BITS = 128;

    private CidrNetworks() {}

    /** Says in Kafka's words what is wrong with a text that contains a slash; null if it is a network. */
    static String flaw(String network) {
        return network.contains(":") ? flawOfIpv6(network) : flawOfIpv4(network);
    }

    private static String flawOfIpv4(String network) {
        var parts = IPV4.matcher(network);
        if (!parts.matches()) {
            return unreadable(network);
        }
        for (int i = 1; i <= parts.groupCount(); i++) {
            int value = Integer.parseInt(parts.group(i));
            int highest = i == parts.groupCount() ? IPV4_BITS : 255;
            if (value > highest) {
                return "Value [" + value + "] not in range [0," + highest + "]";
            }
        }
        return null;
    }

    private static String flawOfIpv6(String network) {
        int slash = network.indexOf('/');
        var length = network.substring(slash + 1);
        if (!PREFIX_LENGTH.matcher(length).matches()) {
            return unreadable(network) + " - invalid prefix length";
        }
        int bits = Integer.parseInt(length);
        if (length.startsWith("-") || bits > IPV6_BITS) {
            return unreadable(network) + " - prefix length must be between 0 and " + IPV6_BITS;
        }
        var address = network.substring(0, slash);
        if (address.contains("%")) {
            // The interface would have to exist on every broker.
            return unreadable(address);
        }
        try {
            // In brackets, the JDK accepts only an address.
            return InetAddress.getByName(address.startsWith("[") ? address : "[" + address + "]")
                            instanceof Inet6Address
                    ? null
                    : unreadable(address) + " - not an IPv6 address";
        } catch (UnknownHostException e) {
            return unreadable(address);
        }
    }

    private static String unreadable(String text) {
        return "Could not parse [" + text + "]";
    }
}
