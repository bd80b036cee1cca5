package io.barnabas.broker.tool.cluster;

import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

import io.barnabas.protocol.Uuid;

/**
 * The registered brokers and the voters of a cluster.
 *
 * @param fenced the brokers that do not run, or are starting or stopping
 * @param controller the id of the active one
 * @param isFixed whether {@code controller.quorum.voters} fixes the voters
 */
record ClusterMembers(
        String clusterId,
        SortedMap<Integer, String> brokers,
        List<Integer> fenced,
        SortedMap<Integer, Voter> voters,
        int controller,
        boolean isFixed) {
    /** A voter from which the active controller has not heard for this long does not work. */
    private static final long SILENCE_MS = 5_000;

    /**
     * A controller with a vote.
     *
     * @param heardMs when the active controller last heard from it, by that one's clock
     */
    record Voter(Uuid directory, long heardMs) {}

    ClusterMembers {
        brokers = new TreeMap<>(brokers);
        voters = new TreeMap<>(voters);
    }

    SortedSet<Integer> ids() {
        var ids = new TreeSet<>(brokers.keySet());
        ids.addAll(voters.keySet());
        return ids;
    }

    boolean isUnfenced(int id) {
        return brokers.containsKey(id) && !fenced.contains(id);
    }

    boolean isLiveVoter(int id) {
        return voters.containsKey(id)
                && (id == controller
                        || voters.get(id).heardMs() >= voters.get(controller).heardMs() - SILENCE_MS);
    }
}
