package io.barnabas.broker.simulation.clients;

import java.util.Collection;
import java.util.TreeMap;

import io.barnabas.broker.simulation.checkers.CommittedLog;
import io.barnabas.broker.simulation.checkers.ReplicaView;
import io.barnabas.broker.simulation.checkers.TransactionHistory;
import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.message.ListOffsetsResponse;

/** Reads one partition from its first record on, and checks the records against the history of the partition. */
public final class Reader extends PartitionClient {
    private static final long MAX_PAUSE_MS = 100;

    private final boolean untilEnd;
    /** Null for a reader that also reads the records of open and aborted transactions. */
    private final TransactionHistory transactions;

    private final TreeMap<Long, String> whole = new TreeMap<>();
    private boolean asked;
    private boolean done;
    private long offset;
    /** Where the last records came from; null before the first. */
    private ReplicaView source;

    /** @param untilEnd whether to stop at the high watermark and check that no record is missing */
    public Reader(SimulatedCluster cluster, String name, Target target, boolean untilEnd) {
        this(cluster, name, target, untilEnd, null);
    }

    /** Creates a reader with {@code read_committed}. */
    public Reader(
            SimulatedCluster cluster, String name, Target target, boolean untilEnd, TransactionHistory transactions) {
        super(cluster, name, target);
        this.untilEnd = untilEnd;
        this.transactions = transactions;
    }

    @Override
    public boolean isDone() {
        return done;
    }

    @Override
    boolean mayFollow() {
        return !untilEnd;
    }

    /** Stops reading. */
    public void stop() {
        done = true;
    }

    @Override
    void disconnected() {
        super.disconnected();
        asked = false;
    }

    @Override
    void stepAtLeader(ClientConnection open) {
        if (asked) {
            return;
        }
        asked = true;
        int maxWaitMs = untilEnd ? 0 : (int) events.between(0, 500);
        int minBytes = (int) events.between(0, 200);
        var request = target.fetch(leaderEpoch(), offset, (int) events.between(1, 2_000), transactions != null)
                .maxWaitMs(maxWaitMs)
                .minBytes(minBytes);
        var view = view();
        long from = offset;
        this.<FetchResponse>call(request, Target.FETCH_VERSION, response -> {
            asked = false;
            if (!done && !response.responses().isEmpty()) {
                answered(view, response.responses().get(0).partitions().get(0));
            }
            stepWithin(untilEnd && offset < target.history().end() && offset > from ? 1 : MAX_PAUSE_MS);
        });
    }

    private void answered(ReplicaView view, FetchResponse.PartitionData part) {
        var error = ErrorCode.of(part.errorCode());
        if (error == ErrorCode.OFFSET_OUT_OF_RANGE && isAtFollower()) {
            // The follower does not have these records yet.
            leave();
            return;
        }
        if (error == ErrorCode.OFFSET_OUT_OF_RANGE) {
            findBeginning();
            return;
        }
        if (error != ErrorCode.NONE) {
            log(error + " at " + offset);
            moveOn(error);
            return;
        }
        var fetched = FetchedRecords.of(part, offset, transactions != null);
        target.history().consumers().ifPresent(promises -> promises.checkFetch(view, fetched));
        fetched.ids().forEach(this::read);
        offset = fetched.nextOffset();
        source = fetched.isEmpty() ? source : view;
        // A new leader may not know yet that all records are committed.
        if (untilEnd
                && offset >= Math.max(part.highWatermark(), target.history().end())) {
            if (transactions == null) {
                target.history().complete(whole);
            } else {
                transactions.complete(target.history()
                        .log()
                        .<Collection<String>>map(CommittedLog::visibleIds)
                        .orElse(whole.values()));
            }
            done = true;
        }
    }

    /** Continues with the first record of the log, which may have been deleted in part, or have lost its end. */
    private void findBeginning() {
        asked = true;
        var request = target.listOffsets(leaderEpoch(), Target.EARLIEST);
        this.<ListOffsetsResponse>call(request, Target.LIST_VERSION, response -> {
            asked = false;
            var part = response.topics().get(0).partitions().get(0);
            var error = ErrorCode.of(part.errorCode());
            if (error == ErrorCode.NONE) {
                log("the log begins at " + part.offset() + ", not at " + offset);
                boolean isDeleted = part.offset() > offset && target.history().mayBeginAt(part.offset());
                target.history()
                        .check(
                                isDeleted
                                        || (source != null && target.history().mayHaveLost(source, offset))
                                        || (source == null && target.history().mayHaveLost()),
                                "begins at " + part.offset() + " and does not have offset " + offset);
                offset = part.offset();
                whole.clear();
            } else {
                moveOn(error);
            }
            stepWithin(MAX_PAUSE_MS);
        });
    }

    private void read(long at, String value) {
        target.history().read(value, at);
        if (transactions != null) {
            transactions.read(value);
        }
        whole.put(at, value);
    }
}
