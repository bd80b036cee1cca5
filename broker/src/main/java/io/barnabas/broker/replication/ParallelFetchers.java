package io.barnabas.broker.replication;

import java.util.List;
import java.util.stream.IntStream;

import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.NodeAbility;
import io.barnabas.protocol.message.BrokerRegistrationRequest;

/**
 * How a leader tells the fetchers of one follower apart ({@code num.replica.fetchers}). Each has a number and names it
 * in the field RackId, which has no meaning for followers. See decisions/0022.
 */
public final class ParallelFetchers {
    /** A leader keeps a session for each fetcher outside of its limits, so their number is limited. */
    private static final short MAX_FETCHERS = 64;

    private static final List<String> NAMES = IntStream.range(0, MAX_FETCHERS)
            .mapToObj(number -> number == 0 ? "" : "fetcher " + number)
            .toList();

    private ParallelFetchers() {}

    /** The entry for a broker's registration. */
    public static BrokerRegistrationRequest.Feature asFeature() {
        return NodeAbility.REPLICA_FETCHERS.entry(MAX_FETCHERS);
    }

    /** How many fetchers this broker may use for a leader. */
    public static int acceptedBy(int leaderId, MetadataImage image) {
        var broker = image.cluster().broker(leaderId);
        int accepted =
                broker == null ? 1 : NodeAbility.REPLICA_FETCHERS.of(broker).orElse(1);
        return Math.max(1, Math.min(MAX_FETCHERS, accepted));
    }

    static String nameOf(int number) {
        return NAMES.get(number);
    }

    /** A key for one fetcher of one follower. Any text that is not the name of a fetcher stands for the first. */
    public static long keyOf(int followerId, String rackId) {
        return (long) followerId * MAX_FETCHERS + Math.max(0, NAMES.indexOf(rackId));
    }
}
