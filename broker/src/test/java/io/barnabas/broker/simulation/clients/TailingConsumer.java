package io.barnabas.broker.simulation.clients;

import java.util.List;

import io.barnabas.broker.simulation.checkers.ConsumerPromises;
import io.barnabas.broker.simulation.checkers.PartitionHistory;
import io.barnabas.broker.simulation.checkers.ReplicaView;
import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.message.ListOffsetsResponse;
import io.barnabas.protocol.message.OffsetForLeaderEpochResponse;

/**
 * Follows one partition like the Java consumer: with a fetch session, from the replica that the leader prefers, and with a
 * check of its position at each new leader. It often goes back, to read what was compacted, uploaded or recovered.
 */
public final class TailingConsumer extends PartitionClient {
    private static final long RESUME_MS = 10_000;
    private static final long MAX_PAUSE_MS = 150;
    private static final long MAX_PAUSE_BEHIND_MS = 10;
    private static final int MAX_EARLY_ANSWERS = 5;

    private final PartitionHistory history;
    private final ConsumerPromises promises;
    private final boolean readsCommitted;
    /** Empty if the consumer chooses a replica by itself. */
    private final String rack;

    private final boolean hasSession;
    private final int maxBytes;
    private long position;
    /** Where the record before the position came from, and its epoch. Null after a seek. */
    private ReplicaView source;

    private int lastEpoch;
    private int validatedEpoch = -1;
    private int sessionId;
    private int sessionEpoch;
    // What the session knows.
    private long sessionPosition;
    private int sessionLeaderEpoch;

    private int earlyAnswers;
    private boolean asked;
    private boolean needsLeader;
    private boolean mustCatchUp;
    private boolean wasThrottled;
    private boolean done;

    public TailingConsumer(SimulatedCluster cluster, String name, Target target, boolean readsCommitted, String rack) {
        super(cluster, name, target);
        this.history = target.history();
        this.promises = history.consumers().orElseThrow();
        this.readsCommitted = readsCommitted;
        this.rack = rack;
        this.hasSession = events.chance(0.5);
        this.maxBytes = events.oneOf(List.of(300, 2_000, 100_000));
    }

    /** From now on it goes back no more, and ends when it has read all. */
    public void catchUp() {
        mustCatchUp = true;
        events.afterMs(RESUME_MS, this::resume);
    }

    /** The log may grow by a late marker when this consumer has already read all. */
    private void resume() {
        if (!done) {
            stepWithin(0);
            events.afterMs(RESUME_MS, this::resume);
        }
    }

    public boolean wasThrottled() {
        return wasThrottled;
    }

    public void stop() {
        done = true;
    }

    @Override
    public boolean isDone() {
        return done || (mustCatchUp && position >= history.log().orElseThrow().end());
    }

    @Override
    boolean mayFollow() {
        return rack.isEmpty() && !needsLeader;
    }

    @Override
    void disconnected() {
        super.disconnected();
        asked = false;
        earlyAnswers = 0;
        endSession();
        goBack(0.15);
    }

    private void endSession() {
        sessionId = 0;
        sessionEpoch = 0;
    }

    private void goBack(double probability) {
        if (!mustCatchUp && events.chance(probability)) {
            seek(events.between(0, position));
        }
    }

    private void seek(long offset) {
        position = offset;
        source = null;
    }

    @Override
    void stepAtLeader(ClientConnection open) {
        if (asked) {
            return;
        }
        asked = true;
        if (source != null && validatedEpoch != leaderEpoch() && !isAtFollower()) {
            validate();
        } else {
            fetch();
        }
    }

    private void validate() {
        var view = view();
        int epoch = leaderEpoch();
        this.<OffsetForLeaderEpochResponse>call(target.endOfEpoch(epoch, lastEpoch), Target.EPOCH_VERSION, response -> {
            asked = false;
            if (done) {
                // The request has no topic id, so a new topic of the same name may have answered.
                return;
            }
            var part = response.topics().get(0).partitions().get(0);
            var error = ErrorCode.of(part.errorCode());
            if (error == ErrorCode.NONE) {
                validatedEpoch = epoch;
                if (part.endOffset() < position) {
                    checkRefusal(view, "says that epoch " + lastEpoch + " ends at " + part.endOffset());
                    seek(Math.max(0, part.endOffset()));
                }
            }
            moveOn(error);
            stepWithin(MAX_PAUSE_BEHIND_MS);
        });
    }

    private void checkRefusal(ReplicaView view, String refusal) {
        history.check(
                !view.isOfNewestLeader()
                        || (source == null ? history.mayHaveLost() : history.mayHaveLost(source, position)),
                refusal + ", although " + this + " has read up to " + position);
    }

    private void fetch() {
        var view = view();
        int maxWaitMs = (int) events.between(200, 1_500);
        var request = target.fetch(leaderEpoch(), position, maxBytes, readsCommitted)
                .rackId(rack)
                .maxWaitMs(maxWaitMs)
                .minBytes(1);
        if (hasSession) {
            request.sessionId(sessionId).sessionEpoch(sessionEpoch);
            if (sessionEpoch > 0 && sessionPosition == position && sessionLeaderEpoch == leaderEpoch()) {
                request.topics().clear();
            }
            sessionPosition = position;
            sessionLeaderEpoch = leaderEpoch();
        }
        this.<FetchResponse>call(request, Target.FETCH_VERSION, response -> {
            asked = false;
            long before = position;
            wasThrottled |= response.throttleTimeMs() > 0;
            followSession(response);
            var parts = response.responses().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .toList();
            parts.forEach(part -> fetched(view, part));
            boolean isIdle = response.errorCode() == 0
                    && response.throttleTimeMs() == 0
                    && position == before
                    && parts.stream().allMatch(this::hasNothingNew);
            countEarlyAnswer(isIdle && events.nowMs() - view.timeMs() < maxWaitMs / 2);
            if (position == before && isAtFollower() && events.chance(0.2)) {
                // This follower may be cut off. A real consumer asks the leader again after some minutes.
                leave();
            }
            goBack(0.01);
            stepWithin(position < history.end() && position > before ? MAX_PAUSE_BEHIND_MS : MAX_PAUSE_MS);
        });
    }

    private void followSession(FetchResponse response) {
        if (response.errorCode() != 0 || response.sessionId() == 0) {
            endSession();
        } else {
            sessionId = response.sessionId();
            sessionEpoch++;
        }
    }

    private boolean hasNothingNew(FetchResponse.PartitionData part) {
        return part.errorCode() == 0
                && part.preferredReadReplica() < 0
                && position >= (readsCommitted ? part.lastStableOffset() : part.highWatermark());
    }

    private void countEarlyAnswer(boolean isEarly) {
        earlyAnswers = isEarly ? earlyAnswers + 1 : 0;
        history.check(earlyAnswers < MAX_EARLY_ANSWERS, "answers again and again at once, and without records");
    }

    private void fetched(ReplicaView view, FetchResponse.PartitionData part) {
        var error = ErrorCode.of(part.errorCode());
        needsLeader = error == ErrorCode.OFFSET_OUT_OF_RANGE;
        if (needsLeader && isAtFollower()) {
            leave();
        } else if (needsLeader) {
            if (!history.mayBeDeleted(position)) {
                checkRefusal(view, "has no such offset");
            }
            findBeginning();
        } else if (error != ErrorCode.NONE) {
            endSession();
            moveOn(error);
        } else if (part.preferredReadReplica() >= 0) {
            follow(part.preferredReadReplica());
        } else {
            var fetched = FetchedRecords.of(part, position, readsCommitted);
            promises.checkFetch(view, fetched);
            if (!fetched.isEmpty()) {
                position = fetched.nextOffset();
                source = view;
                lastEpoch = fetched.lastEpoch();
            }
        }
    }

    private void findBeginning() {
        asked = true;
        this.<ListOffsetsResponse>call(
                target.listOffsets(leaderEpoch(), Target.EARLIEST), Target.LIST_VERSION, response -> {
                    asked = false;
                    var part = response.topics().get(0).partitions().get(0);
                    if (part.errorCode() == 0) {
                        history.check(history.mayBeginAt(part.offset()), "begins at " + part.offset());
                        seek(part.offset());
                    }
                    moveOn(ErrorCode.of(part.errorCode()));
                    stepWithin(MAX_PAUSE_BEHIND_MS);
                });
    }
}
