package io.barnabas.metadata.quorum;

import java.util.List;
import java.util.Map;

/**
 * The state of a quorum, as far as one node knows it.
 *
 * @param leaderId -1 if the node knows no leader
 * @param term the term of the last leader or election that the node knows of; 0 before the first
 * @param voters node ids, ascending
 * @param learners ids of the nodes that have the log but no vote, ascending; only the leader knows them
 * @param committedIndex the last entry that the node knows to be committed; 0 if none
 * @param lastIndex the last entry in this node's own log
 * @param followers the state of the other nodes, by node id; only the leader knows it
 */
public record QuorumState(
        int leaderId,
        long term,
        List<Integer> voters,
        List<Integer> learners,
        long committedIndex,
        long lastIndex,
        Map<Integer, Follower> followers) {
    public QuorumState {
        voters = List.copyOf(voters);
        learners = List.copyOf(learners);
        followers = Map.copyOf(followers);
    }

    /**
     * The leader's information about another node.
     *
     * @param index the last entry known to be in its log
     * @param heardMs when it last answered, in ms since 1970
     * @param caughtUpMs when it last had all entries of the leader; -1 if it never had, or has lost them
     */
    public record Follower(long index, long heardMs, long caughtUpMs) {}
}
