package io.barnabas.broker.registry.store;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

import io.barnabas.broker.registry.state.RegistryImage;
import io.barnabas.broker.registry.store.RegistryStoreException.Reason;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.ReadSchemaLogResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replays the committed records of {@code _schemas-0}. A call of {@link #current} passes two steps, each of which must
 * begin after it: the controller confirms the metadata, and then the leader names its high watermark. Calls that wait
 * together share both. Only for the {@link RegistryLoop}, unless a method says otherwise.
 */
final class SchemaLogFollower {
    private static final Logger LOG = LoggerFactory.getLogger(SchemaLogFollower.class);
    private static final long RETRY_MS = 50;
    private static final long IDLE_RETRY_MS = 1_000;
    private static final int LOAD_EXTENSIONS = 5;
    private static final String SLOW_LEADER = "The leader of _schemas has not sent all records in time.";

    private final SchemaLogClient client;
    private final RegistryLoop loop;
    private final OpenCalls calls;
    private final BiConsumer<RegistryImage, RegistryImage> onChange;
    private final AtomicLong loadedChunks = new AtomicLong();
    private final List<CatchUpCall> unconfirmed = new ArrayList<>();
    private final List<CatchUpCall> confirmed = new ArrayList<>();

    private volatile RegistryImage published = RegistryImage.EMPTY;
    private volatile String obstacle = SLOW_LEADER;
    private SchemaLeader leader = SchemaLeader.in(MetadataImage.EMPTY);
    private ReplayedLog log = ReplayedLog.startOf(Uuid.ZERO);
    private boolean isConfirming;

    // These two are about the present leader only, so that a silent former one holds up nothing.
    private boolean isReading;
    private boolean isAwaitingRecords;

    /** Counts the reads, so that a scheduled one can tell whether another has taken its place. */
    private long reads;

    private static final class CatchUpCall {
        final CompletableFuture<CurrentLog> result = new CompletableFuture<>();
        volatile boolean isConfirmed;
        long neededOffset = Long.MAX_VALUE;
    }

    SchemaLogFollower(
            SchemaLogClient client,
            RegistryLoop loop,
            OpenCalls calls,
            BiConsumer<RegistryImage, RegistryImage> onChange) {
        this.client = client;
        this.loop = loop;
        this.calls = calls;
        this.onChange = onChange;
    }

    /** Any thread. */
    RegistryImage image() {
        return published;
    }

    /** Any thread. */
    CompletionStage<CurrentLog> current() {
        var call = new CatchUpCall();
        limit(call, LOAD_EXTENSIONS);
        loop.execute(() -> {
            unconfirmed.add(call);
            confirm();
        });
        return call.result;
    }

    /** Runs the action once the log is read, or once an attempt to catch up has ended without progress. */
    void afterLoading(Runnable action) {
        long offsetBefore = log.offset();
        loop.after(current(), (current, failure) -> {
            if (failure != null && log.offset() > offsetBefore) {
                afterLoading(action);
            } else {
                action.run();
            }
        });
    }

    /** A call gets more time while a large log is being loaded, as after a restart. */
    private void limit(CatchUpCall call, int extensions) {
        long chunksBefore = loadedChunks.get();
        calls.add(call.result, () -> {
            if (extensions > 0 && loadedChunks.get() > chunksBefore) {
                limit(call, extensions - 1);
            } else {
                fail(call, call.isConfirmed ? obstacle : "No active controller has answered.");
            }
        });
    }

    private static void fail(CatchUpCall call, String why) {
        call.result.completeExceptionally(new RegistryStoreException(
                Reason.NO_LEADER, "This broker cannot tell whether its schemas are up to date. " + why));
    }

    private void confirm() {
        if (isConfirming || unconfirmed.isEmpty()) {
            return;
        }
        var round = List.copyOf(unconfirmed);
        unconfirmed.clear();
        isConfirming = true;
        // If the metadata never arrives, the calls that gather behind this round must not stay in the heap.
        var confirmation = client.confirmMetadata().toCompletableFuture();
        calls.add(
                confirmation,
                () -> confirmation.completeExceptionally(new TimeoutException("No active controller has answered.")));
        loop.after(confirmation, (done, failure) -> {
            isConfirming = false;
            if (failure == null) {
                round.forEach(call -> call.isConfirmed = true);
                confirmed.addAll(round);
                read();
            } else {
                boolean isOlder =
                        failure instanceof ApiException refusal && refusal.error() == ErrorCode.UNSUPPORTED_VERSION;
                round.forEach(call ->
                        fail(call, isOlder ? "The active controller must be upgraded first." : failure.getMessage()));
            }
            confirm();
        });
    }

    void metadataChanged() {
        if (!client.leader().equals(leader)) {
            read();
        }
    }

    /** Takes over a batch of this broker that was committed behind {@code before}, unless it was read already. */
    void committed(ReplayedLog before, ReplayedLog after) {
        if (log.equals(before)) {
            log = after;
            publish();
        }
    }

    private void read() {
        confirmed.removeIf(call -> call.result.isDone());
        followLeader();
        if (!leader.hasTopic()) {
            confirmed.forEach(call -> call.result.complete(new CurrentLog(leader, log, Integer.MAX_VALUE)));
            confirmed.clear();
        } else if (leader.brokerId() < 0) {
            obstacle = "The topic _schemas has no leader.";
        } else if (!isReading) {
            sendRead(leader, log, List.copyOf(confirmed));
        }
    }

    private void followLeader() {
        var now = client.leader();
        if (now.equals(leader)) {
            return;
        }
        leader = now;
        isReading = false;
        isAwaitingRecords = false;
        obstacle = SLOW_LEADER;
        if (!now.topicId().equals(log.topicId())) {
            log = ReplayedLog.startOf(now.topicId());
            publish();
        }
    }

    private void sendRead(SchemaLeader asked, ReplayedLog from, List<CatchUpCall> round) {
        isReading = true;
        reads++;
        loop.after(client.read(asked, from), (response, failure) -> {
            if (!asked.equals(leader)) {
                return;
            }
            isReading = false;
            if (failure != null) {
                readLater("The leader of _schemas, broker " + asked.brokerId()
                        + ", cannot be reached, or must be upgraded first.");
            } else if (!from.equals(log)) {
                read();
            } else if (response.errorCode() != ErrorCode.NONE.code()) {
                refused(ErrorCode.of(response.errorCode()));
            } else {
                received(response, round);
            }
        });
    }

    private void refused(ErrorCode error) {
        if (error == ErrorCode.OFFSET_OUT_OF_RANGE && log.offset() > 0) {
            LOG.info("Reading _schemas again, because it was truncated or compacted beyond offset {}", log.offset());
            log = ReplayedLog.startOf(log.topicId());
            read();
        } else if (error == ErrorCode.CORRUPT_MESSAGE) {
            unreadable("The log is damaged");
        } else {
            readLater("The leader of _schemas, broker " + leader.brokerId() + ", answers " + error + ".");
        }
    }

    private void unreadable(String why) {
        var message = "The records of _schemas from offset " + log.offset() + " on broker " + leader.brokerId()
                + " cannot be read: " + why + ".";
        if (!message.equals(obstacle)) {
            LOG.error("{}", message);
        }
        readLater(message);
    }

    private void received(ReadSchemaLogResponse response, List<CatchUpCall> round) {
        try {
            log = log.with(response);
        } catch (RuntimeException e) {
            unreadable(e.getMessage());
            return;
        }
        obstacle = SLOW_LEADER;
        if (log.offset() < response.stableOffset()) {
            // A part of a compacted log is no state that the registry ever had.
            loadedChunks.incrementAndGet();
            read();
            return;
        }
        if (response.highWatermark() < 0) {
            readLater("The new leader of _schemas waits for its followers.");
            return;
        }
        publish();
        if (!answer(round, response)) {
            readLater("A transaction is open in _schemas.");
        } else if (confirmed.isEmpty()) {
            awaitRecords(leader);
        } else {
            read();
        }
    }

    /** Returns whether all these calls have ended. */
    private boolean answer(List<CatchUpCall> round, ReadSchemaLogResponse response) {
        var current = new CurrentLog(leader, log, response.maxBatchBytes());
        for (var call : round) {
            call.neededOffset = Math.min(call.neededOffset, response.highWatermark());
            if (log.offset() >= call.neededOffset) {
                call.result.complete(current);
            }
        }
        confirmed.removeIf(call -> call.result.isDone());
        return round.stream().allMatch(call -> call.result.isDone());
    }

    private void publish() {
        var before = published;
        published = log.image();
        if (!before.equals(published)) {
            onChange.accept(before, published);
        }
    }

    private void awaitRecords(SchemaLeader asked) {
        if (isAwaitingRecords) {
            return;
        }
        isAwaitingRecords = true;
        loop.after(client.awaitRecords(asked, log.offset()), (response, failure) -> {
            if (asked.equals(leader)) {
                isAwaitingRecords = false;
                if (failure == null) {
                    read();
                } else {
                    readLater(obstacle);
                }
            }
        });
    }

    private void readLater(String why) {
        obstacle = why;
        long readsBefore = reads;
        loop.schedule(confirmed.isEmpty() ? IDLE_RETRY_MS : RETRY_MS, () -> {
            if (reads == readsBefore) {
                read();
            }
        });
    }
}
