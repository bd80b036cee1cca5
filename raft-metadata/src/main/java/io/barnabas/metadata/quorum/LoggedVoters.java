package io.barnabas.metadata.quorum;

import java.util.List;
import java.util.TreeSet;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;

/**
 * The voters according to this node's log, committed or not, and what follows from them for elections. A change has two
 * entries: a joint one with the old and the new voters, and, when that is committed, one with the new voters. JRaft's
 * own rules elect nobody if the nodes are at certain different steps. Reads from the disk. Any thread.
 */
record LoggedVoters(int nodeId, FileRaftLog log) {
    /** The nodes whose votes count, in ascending order: during a change both the old and the new voters. */
    List<Integer> all() {
        var all = new TreeSet<Integer>();
        for (var last : log.lastConfigurations(1)) {
            all.addAll(newVoters(last));
            all.addAll(oldVoters(last));
        }
        return List.copyOf(all);
    }

    /** The voters before a change that this log does not show as complete; empty if there is no such change. */
    List<Integer> beforeChange() {
        return log.lastConfigurations(1).stream()
                .flatMap(last -> oldVoters(last).stream())
                .toList();
    }

    /** Whether a node is a voter, or was one before the last change. */
    boolean hasNamedLately(int other) {
        return log.lastConfigurations(2).stream().anyMatch(entry -> entry.contains(NodeNames.of(other)));
    }

    /**
     * Whether this node and another one are the only voters, and nothing can be committed without this one. Its log
     * then has every committed entry, whatever the other node has lost.
     */
    boolean isPairedWith(int other) {
        return log.lastConfigurations(1).stream().anyMatch(last -> {
            var voters = newVoters(last);
            var old = oldVoters(last);
            return voters.size() == 2
                    && voters.containsAll(List.of(nodeId, other))
                    && (old.isEmpty() || old.equals(List.of(nodeId)));
        });
    }

    /**
     * Whether a candidate may have become a voter in entries that this node lacks. JRaft ignores its pre-vote, although
     * it may be the only node whose log is long enough.
     */
    boolean isUnknownAndAhead(int candidate, RequestVoteRequest request) {
        return !all().contains(candidate) && lastEntryOf(request).compareTo(log.lastEntry()) > 0;
    }

    /**
     * Returns the request as JRaft should judge it. A node that has the entry that removes it never stands for election,
     * but candidates that have only the joint entry still need its vote. So its later entries must not count against
     * them. If one of these is committed, a majority of the new voters has it, and refuses the candidate.
     */
    RequestVoteRequest withoutEntriesOfRemoval(RequestVoteRequest request) {
        // Read first, so that JRaft refuses if the log grows from here on.
        var own = log.lastEntry();
        var last = log.lastConfigurations(2);
        boolean isRemoved = last.size() == 2
                && last.get(0).isStable()
                && !newVoters(last.get(0)).contains(nodeId)
                && oldVoters(last.get(1)).contains(nodeId);
        var theirs = lastEntryOf(request);
        if (!isRemoved || theirs.compareTo(last.get(1).getId()) < 0 || theirs.compareTo(own) >= 0) {
            return request;
        }
        return request.toBuilder()
                .setLastLogIndex(own.getIndex())
                .setLastLogTerm(own.getTerm())
                .build();
    }

    private static LogId lastEntryOf(RequestVoteRequest request) {
        return new LogId(request.getLastLogIndex(), request.getLastLogTerm());
    }

    private static List<Integer> newVoters(ConfigurationEntry entry) {
        return NodeNames.idsOf(entry.getConf().getPeers());
    }

    private static List<Integer> oldVoters(ConfigurationEntry entry) {
        return NodeNames.idsOf(entry.getOldConf().getPeers());
    }
}
