package io.barnabas.metadata.quorum;

import java.util.function.LongSupplier;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;

/**
 * Keeps a leader from replacing entries that this node knows to be committed. Only voters that were restored from a
 * backup can elect such a leader, and JRaft would truncate the log for it.
 *
 * @param committedIndex the last index that this node knows to be committed
 */
record CommittedEntries(FileRaftLog log, LongSupplier committedIndex, LongSupplier term) {
    /** @throws ForeignQuorumException if the request has other entries in place of committed ones */
    void protectFrom(AppendEntriesRequest request) {
        // JRaft ignores a leader of an earlier term, which may have such entries by right.
        long last = request.getTerm() < term.getAsLong()
                ? 0
                : Math.min(committedIndex.getAsLong(), request.getPrevLogIndex() + request.getEntriesCount());
        for (long index = request.getPrevLogIndex() + 1; index <= last; index++) {
            long own = log.termOf(index);
            long theirs = request.getEntries((int) (index - request.getPrevLogIndex() - 1))
                    .getTerm();
            if (own != 0 && own != theirs) {
                throw new ForeignQuorumException("the leader lacks metadata that this node has committed, so it was"
                        + " restored from a backup. This node keeps its files. See \"A voter is locked out\" in"
                        + " docs/guides/recover.md.");
            }
        }
    }
}
