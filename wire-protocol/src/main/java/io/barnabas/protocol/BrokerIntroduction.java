package io.barnabas.protocol;

import java.util.Optional;

/**
 * What a broker tells our commands about itself. It is the name of a supported feature in the ApiVersions response,
 * because that needs no further request, and passes proxies that refuse unknown APIs.
 *
 * @param incarnation names one run of the broker's process; empty if the broker has never registered
 * @param clusterId empty if the client has yet to log in
 */
public record BrokerIntroduction(int nodeId, String incarnation, String clusterId) {
    /** A broker introduces itself only if an ApiVersions request has this client software name. */
    public static final String SOFTWARE_NAME = "barnabas-tool";

    /** The commands of earlier releases have the version 1. */
    public static final String SOFTWARE_VERSION = "2";

    private static final String PREFIX = "barnabas.broker";

    /** Empty for any other feature. */
    public static Optional<BrokerIntroduction> parse(String featureName) {
        var parts = featureName.split(":", 4);
        if (parts.length < 4 || !parts[0].equals(PREFIX)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new BrokerIntroduction(Integer.parseInt(parts[1]), parts[2], parts[3]));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    public String featureName() {
        return PREFIX + ":" + nodeId + ":" + incarnation + ":" + clusterId;
    }
}
