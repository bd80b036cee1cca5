package io.barnabas.broker.client.security;

import java.util.stream.Stream;

/** The system properties with which Kafka limits what settings may name. */
final class JvmLists {
    private JvmLists() {}

    /** Whether an entry stands letter by letter in a property with commas. */
    static boolean contains(String property, String entry) {
        return Stream.of(System.getProperty(property, "").split(",", -1))
                .map(String::trim)
                .anyMatch(entry::equals);
    }
}
