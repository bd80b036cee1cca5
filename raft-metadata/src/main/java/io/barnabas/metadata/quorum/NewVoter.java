package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prevents a voter that starts with an empty log from voting until it has caught up with a leader. If the disk of the
 * voter was replaced, the voter has lost entries that it had confirmed. With its vote, a node without these entries
 * could become the leader. In a new cluster all voters have empty logs, so they vote for each other.
 *
 * <p>The file {@code catching-up} marks such a voter. It is not empty if the voter has set damaged files aside. That
 * voter knows that the cluster is not new, so it neither stands for election nor votes for empty nodes. Thread-safe.
 */
final class NewVoter {
    static final String NAME = "catching-up";

    private static final Logger LOG = LoggerFactory.getLogger(NewVoter.class);

    private final Path file;
    private final MetadataSpace space;
    private final FileRaftLog log;
    private volatile boolean isCatchingUp;
    private volatile boolean isRepairing;
    /** The last request of a candidate that said that it is catching up; null if there was none. */
    private volatile RequestVoteRequest lastMarked;
    /** The last entry that the leader of {@link #termOfLeader} took this node to have in its first message. */
    private long expectedIndex;

    private long termOfLeader;
    private volatile boolean reported;
    private volatile boolean reportedOwnLog;

    private volatile LongSupplier knownIndex = () -> 0;

    NewVoter(Path directory, MetadataSpace space, FileRaftLog log) {
        this.space = space;
        this.file = directory.resolve(NAME);
        this.log = log;
    }

    /** @param isEmpty whether this node has no metadata at all */
    void load(boolean isEmpty) throws IOException {
        if (isEmpty && !Files.exists(file)) {
            Files.createFile(file);
            DurableFiles.force(space, file.getParent());
        }
        isCatchingUp = Files.exists(file);
        isRepairing = isRepairingIn(file.getParent());
    }

    static boolean isRepairingIn(Path directory) throws IOException {
        var mark = directory.resolve(NAME);
        return Files.exists(mark) && Files.size(mark) > 0;
    }

    /** Must return before this node gives up any damaged file. */
    void beginRepair() throws IOException {
        space.replace(file, ByteBuffer.wrap("damaged\n".getBytes(StandardCharsets.UTF_8)));
        isCatchingUp = true;
        isRepairing = true;
    }

    /** Whether this node has set damaged files aside, and has not caught up since. It may vote if an operator says so. */
    boolean isRepairing() {
        return isRepairing;
    }

    /** @param index see {@link QuorumListener#knownIndex} */
    void knows(LongSupplier index) {
        knownIndex = index;
    }

    /**
     * Whether this node must not send a request for votes. Without a leader, it may have fetched metadata that is not in
     * its log. As the leader, it would build a new log on top of that.
     */
    boolean holdsBack(RequestVoteRequest own) {
        boolean lacks = lacksCommitted(own);
        if (lacks && !reportedOwnLog) {
            reportedOwnLog = true;
            LOG.warn("This node does not stand for election, because another one has metadata that its own log lacks");
        }
        return lacks || isRepairing;
    }

    private boolean lacksCommitted(RequestVoteRequest candidate) {
        return candidate.getLastLogIndex() < knownIndex.getAsLong();
    }

    /** Whether this node has not caught up with a leader yet. */
    boolean isCatchingUp() {
        return isCatchingUp;
    }

    /** Whether this node has refused a vote, and still would. In a new cluster, nodes catch up but refuse nobody. */
    boolean isRefusing() {
        return isCatchingUp && reported;
    }

    /**
     * Whether this node must not vote for the sender of a request. A node that is catching up must not lead either,
     * because its own vote would count.
     *
     * @param isOfNewVoter whether the sender is catching up, too
     */
    boolean refuses(RequestVoteRequest request, boolean isOfNewVoter) {
        if (isCatchingUp && !isOfNewVoter && Files.notExists(file)) {
            LOG.warn("{} was deleted, so this node votes again. Metadata that only lost nodes had is gone", file);
            isCatchingUp = false;
        }
        if (isRepairing && isCatchingUp ? isOfPartner(request, isOfNewVoter) : isCatchingUp == isOfNewVoter) {
            return lacksCommitted(request);
        }
        if (isCatchingUp && !reported) {
            reported = true;
            LOG.warn(
                    "This node started without metadata and does not vote for {} until it has caught up with an active"
                            + " controller. If none becomes active because most controllers have lost their volumes, delete"
                            + " {} while this node runs. Metadata that only those volumes had is then gone. See \"Most"
                            + " controllers are lost\" in docs/guides/recover.md",
                    request.getServerId(),
                    file);
        }
        return true;
    }

    /**
     * Whether a candidate is the other of two voters, and so has all committed entries. The damaged files may not tell,
     * but only such a candidate asks twice in a term: first as one that is catching up, and then as one that is not.
     */
    private boolean isOfPartner(RequestVoteRequest request, boolean isOfNewVoter) {
        if (isOfNewVoter) {
            lastMarked = request;
        }
        return !isOfNewVoter && !request.getPreVote() && request.equals(lastMarked);
    }

    /**
     * Checks with every message of a leader whether this node has caught up. It has if an entry of the leader's own
     * term is committed and is in this node's log or snapshot, because this node then also has everything that was
     * committed in earlier terms.
     */
    void heard(AppendEntriesRequest request) {
        if ((isRepairing ? coversWhatWasConfirmed(request) : isCatchingUp)
                && request.getCommittedIndex() > 0
                && log.termOf(request.getCommittedIndex()) == request.getTerm()) {
            caughtUp();
        }
    }

    /**
     * A leader still counts what this node confirmed before it lost its files, and may commit that later. Its first
     * message to the repairing node tells how far that goes.
     */
    private synchronized boolean coversWhatWasConfirmed(AppendEntriesRequest request) {
        if (request.getTerm() > termOfLeader) {
            termOfLeader = request.getTerm();
            expectedIndex = request.getPrevLogIndex();
        }
        return request.getTerm() == termOfLeader && request.getCommittedIndex() >= expectedIndex;
    }

    /**
     * Allows this node to vote. It has all entries that were committed before the current term, as every leader has.
     */
    synchronized void caughtUp() {
        try {
            if (Files.deleteIfExists(file)) {
                DurableFiles.force(space, file.getParent());
            }
        } catch (IOException e) {
            LOG.warn(
                    "Cannot delete {}. After the next start, this node must catch up again before it can vote",
                    file,
                    e);
        }
        if (isRepairing) {
            LOG.info("This node has copied the metadata that was damaged, and votes again");
            isRepairing = false;
        }
        // Last, because a leader makes this node a voter as soon as an answer shows it.
        isCatchingUp = false;
    }
}
