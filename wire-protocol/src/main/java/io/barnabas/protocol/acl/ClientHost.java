package io.barnabas.protocol.acl;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;

/**
 * The address of a client, prepared for comparisons with ACLs. Addresses and the hosts of ACLs are turned into string
 * keys, so that one test covers all kinds of host: an ACL matches if its key is a prefix of the client's key.
 *
 * <p>The key of an address is its size in bytes, a 0 or 1 for each of its bits, its text, and a slash. The text is
 * there because Kafka compares single addresses as strings. The key of a network ends after the bits of its prefix, and
 * the key of {@code *} is empty.
 */
public final class ClientHost {
    private static final Pattern IPV4 = Pattern.compile("(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})");
    private static final Pattern PREFIX_LENGTH = Pattern.compile("\\+?0*\\d{1,3}");
    /** The key for a host that matches no client: no client's key begins with it. */
    private static final String OF_NOBODY = "-";

    private final String text;
    private final String key;

    public ClientHost(InetAddress address) {
        text = address.getHostAddress();
        key = keyOfAddress(address.getAddress(), text);
    }

    String key() {
        return key;
    }

    /** The key for the host of an ACL. As in Kafka, a name or another spelling of an address matches no client. */
    static String keyOfRule(String host) {
        if (host.equals("*")) {
            return "";
        }
        int slash = host.indexOf('/');
        byte[] address = parse(slash < 0 ? host : host.substring(0, slash));
        if (address.length == 0) {
            return OF_NOBODY;
        }
        if (slash < 0) {
            return keyOfAddress(address, host);
        }
        var length = host.substring(slash + 1);
        int bits = PREFIX_LENGTH.matcher(length).matches() ? Integer.parseInt(length) : Integer.MAX_VALUE;
        return bits > address.length * Byte.SIZE ? OF_NOBODY : keyOfNetwork(address, bits);
    }

    private static String keyOfAddress(byte[] address, String text) {
        return keyOfNetwork(address, address.length * Byte.SIZE) + text + '/';
    }

    private static String keyOfNetwork(byte[] address, int bits) {
        var key = new StringBuilder().append((char) address.length);
        for (int i = 0; i < bits; i++) {
            key.append((address[i / Byte.SIZE] >> (Byte.SIZE - 1 - i % Byte.SIZE)) & 1);
        }
        return key.toString();
    }

    /** The bytes of an address; none if the text is something else. Never asks a name server. */
    public static byte[] parse(String text) {
        if (text.contains(":")) {
            var bare = text.replaceAll("^\\[|%.*|]$", "");
            try {
                // In brackets, the JDK accepts only an address.
                return InetAddress.getByName("[" + bare + "]") instanceof Inet6Address six
                        ? six.getAddress()
                        : new byte[0];
            } catch (UnknownHostException e) {
                return new byte[0];
            }
        }
        var parts = IPV4.matcher(text);
        if (!parts.matches()) {
            return new byte[0];
        }
        var address = new byte[parts.groupCount()];
        for (int i = 0; i < address.length; i++) {
            int part = Integer.parseInt(parts.group(i + 1));
            if (part > 255) {
                return new byte[0];
            }
            address[i] = (byte) part;
        }
        return address;
    }

    @Override
    public String toString() {
        return text;
    }
}
