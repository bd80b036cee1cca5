package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Adds one node to the voters of a test's cluster, or removes it.
 *
 * @param before the voters before the change, ascending
 */
record VoterChange(FaultyCluster cluster, List<Integer> before, int node) {
    /** Lets a cluster of one voter grow, and returns the voters. */
    static List<Integer> grow(FaultyCluster cluster, int size) throws IOException {
        for (int node = 2; node <= size; node++) {
            cluster.start(node);
            new VoterChange(cluster, IntStream.range(1, node).boxed().toList(), node).complete();
        }
        cluster.check();
        return IntStream.rangeClosed(1, size).boxed().toList();
    }

    boolean adds() {
        return !before.contains(node);
    }

    List<Integer> after() {
        return adds()
                ? Stream.concat(before.stream(), Stream.of(node)).sorted().toList()
                : before.stream().filter(voter -> voter != node).toList();
    }

    /** Asks the leader once. */
    CompletableFuture<Void> begin() {
        var leader = cluster.quorum(cluster.awaitLeader());
        try {
            return (adds() ? leader.addVoter(node) : leader.removeVoter(node)).toCompletableFuture();
        } catch (IllegalArgumentException hasBegun) {
            return CompletableFuture.failedFuture(hasBegun);
        }
    }

    /** Asks until the leader names the new voters. */
    void complete() {
        Await.until("the voters are " + after(), () -> {
            if (cluster.quorum(cluster.awaitLeader()).describe().voters().equals(after())) {
                return true;
            }
            Await.until("the leader answers", begin()::isDone);
            return false;
        });
    }
}
