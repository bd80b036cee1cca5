package io.barnabas.broker.web;

import java.net.URLDecoder;
import java.util.HashMap;
import java.util.Map;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The parameters of an HTTP request. The methods throw IllegalArgumentException with a sentence if a parameter is
 * missing or wrong.
 *
 * @param nodeId the node that serves the page
 * @param recordsAreShown whether this user may read records
 */
record Parameters(Map<String, String> values, int nodeId, boolean recordsAreShown) {

    /** @param query as the client sent it; null if there is none */
    static Parameters parse(String query, int nodeId, boolean recordsAreShown) {
        var values = new HashMap<String, String>();
        for (var pair : query == null || query.isEmpty() ? new String[0] : query.split("&")) {
            int equals = pair.indexOf('=');
            if (equals < 0) {
                throw new IllegalArgumentException("The query has \"" + pair + "\" instead of NAME=VALUE.");
            }
            values.put(pair.substring(0, equals), URLDecoder.decode(pair.substring(equals + 1), UTF_8));
        }
        return new Parameters(values, nodeId, recordsAreShown);
    }

    boolean has(String name) {
        return values.containsKey(name);
    }

    String text(String name) {
        if (!has(name)) {
            throw new IllegalArgumentException("The query has no parameter " + name + ".");
        }
        return values.get(name);
    }

    /** A whole number from 0 to {@code highest}. */
    long number(String name, long highest) {
        return number(name, text(name), highest);
    }

    /** The same for a part of a parameter. */
    static long number(String name, String text, long highest) {
        // Each number with 19 digits fits into an unsigned long.
        if (!text.matches("\\d{1,19}") || Long.compareUnsigned(Long.parseUnsignedLong(text), highest) > 0) {
            throw new IllegalArgumentException(name + " must be a number from 0 to " + highest + ".");
        }
        return Long.parseLong(text);
    }
}
