package io.barnabas.broker.client.connection;

import java.util.ArrayList;
import java.util.List;

/** Reads the addresses of brokers as people type them. */
public final class Addresses {
    private static final int MAX_PORT = 65_535;

    private Addresses() {}

    /**
     * Reads "host:port,host:port". As in Kafka, an address may begin with a listener name: "PLAINTEXT://host:port".
     *
     * @param defaultPort for a host without a port; 0 if there must be one
     * @throws IllegalArgumentException with a sentence for the user
     */
    public static List<HostPort> parse(String text, int defaultPort) {
        List<HostPort> addresses = new ArrayList<>();
        for (String part : text.trim().split("\\s*,[\\s,]*")) {
            addresses.add(parseOne(part.replaceFirst("^[-\\w%.]*://", ""), defaultPort));
        }
        return addresses.isEmpty() ? List.of(parseOne("", defaultPort)) : addresses;
    }

    private static HostPort parseOne(String text, int defaultPort) {
        int colon = text.lastIndexOf(':');
        boolean portGiven = colon >= 0 && colon > text.lastIndexOf(']') && text.indexOf(':') == colon
                || text.startsWith("[") && colon > text.lastIndexOf(']');
        String host = portGiven ? text.substring(0, colon) : text;
        int port = defaultPort;
        if (portGiven) {
            try {
                port = Integer.parseInt(text.substring(colon + 1));
            } catch (NumberFormatException e) {
                port = 0;
            }
        }
        if (portGiven && host.isEmpty()) {
            // As in Kafka's tools. Documentation of Kafka's images calls them with ":9092".
            host = "localhost";
        }
        host = host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
        if (host.isEmpty() || port < 1 || port > MAX_PORT) {
            throw new IllegalArgumentException("\"" + text + "\" is not the address of a broker. Write HOST:PORT.");
        }
        return new HostPort(host, port);
    }
}
