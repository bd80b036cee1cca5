package io.barnabas.broker.tool.mirror.check;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ErrorCategories;
import io.barnabas.broker.client.LogBound;
import io.barnabas.broker.client.PartitionAdmin;
import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.broker.client.consumer.AbortedTransactions;
import io.barnabas.broker.tool.mirror.copy.CopyTiering;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.FetchResponse.PartitionData;
import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.wire.RecordBytes;

/**
 * Reads batches from the leaders of partitions, as they are stored. It outlasts changes of leaders, and holds about
 * 16 MiB at a time. All methods throw {@link ApiException} with a sentence for the user.
 */
public final class StoredBatchReader {
    /** Which part of a log is read. */
    public enum Isolation {
        /** Up to the high watermark. */
        UNCOMMITTED,
        /** Up to the last stable offset, and with the knowledge of which transactions are aborted. */
        COMMITTED
    }

    private static final int ROUND_BYTES = 16 << 20;
    /** Most partitions of a large cluster are small, so each begins with little and many share a request. */
    private static final int FIRST_BYTES = 64 << 10;

    private static final int MOST_BYTES = 2 << 20;
    private static final int GROWTH = 4;
    /** The most partitions that one call reads. */
    static final int MOST_PARTITIONS = ROUND_BYTES / FIRST_BYTES;

    private static final long PATIENCE_MS = 60_000;
    private static final long PAUSE_MS = 100;
    /** An old compaction may have removed the last batches of a log. */
    private static final int EMPTY_ANSWERS_OF_A_GAP = 5;

    private static final int EMPTY_WAIT_MS = 500;

    /** What has been learned about a partition. */
    private static final class Reading {
        int wantedBytes = FIRST_BYTES;
        int emptyAnswers;
        String trouble = "its leader does not answer";

        void grow() {
            wantedBytes = Math.min(MOST_BYTES, wantedBytes * GROWTH);
        }
    }

    private final Client client;
    private final ClientClock clock;
    private final PartitionAdmin leaders;
    private final Map<TopicPartition, Reading> readings = new HashMap<>();
    private long giveUpMs;

    public StoredBatchReader(Client client) {
        this.client = client;
        clock = client.clock();
        leaders = client.partitions();
    }

    /**
     * Passes on the batches that have offsets from {@code from} up to {@code to}, with the markers. {@link
     * Isolation#COMMITTED} leaves out those of aborted transactions. A batch is valid only during the call.
     *
     * @throws ApiException also if some of these offsets have been deleted, or have an old format
     */
    public void read(TopicPartition place, long from, long to, Isolation isolation, Consumer<RecordBatch> batches) {
        for (long offset = from; offset < to; ) {
            var piece = fetch(Map.of(place, offset), isolation).get(place);
            if (piece.kind() != FetchedRange.Kind.BATCHES) {
                boolean isGone = piece.kind() == FetchedRange.Kind.DELETED;
                throw new ApiException(
                        isGone ? ErrorCode.OFFSET_OUT_OF_RANGE : ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT,
                        "The offsets " + offset + " to " + (piece.next() - 1) + " of " + place
                                + (isGone ? " have been deleted." : " have a format from before Kafka 0.11."));
            }
            var aborted = new AbortedTransactions(piece.aborted());
            for (var batch : piece.batchesBelow(to)) {
                if (!aborted.hides(batch)) {
                    batches.accept(batch);
                }
            }
            offset = piece.next();
        }
    }

    /**
     * Reads on in as many of the first partitions as the memory allows. A partition that is read again gets more.
     *
     * @param offsets not empty; each must be below the end of its partition, or soon be
     * @return a piece of at least one partition, in the order of {@code offsets}
     */
    public Map<TopicPartition, FetchedRange> fetch(Map<TopicPartition, Long> offsets, Isolation isolation) {
        var pieces = sample(offsets, isolation);
        pieces.keySet().forEach(place -> readings.get(place).grow());
        return pieces;
    }

    /** Like {@link #fetch}, but takes little of each partition. */
    public Map<TopicPartition, FetchedRange> sample(Map<TopicPartition, Long> offsets, Isolation isolation) {
        giveUpMs = clock.nowMs() + PATIENCE_MS;
        while (true) {
            if (clock.isInterrupted()) {
                throw new ApiException(ErrorCode.REQUEST_TIMED_OUT, "The command was interrupted.");
            }
            var round = nextRound(offsets);
            var pieces = ask(round, isolation);
            if (!pieces.isEmpty()) {
                return pieces;
            }
            if (clock.nowMs() >= giveUpMs) {
                var first = round.keySet().iterator().next();
                throw new ApiException(
                        ErrorCode.REQUEST_TIMED_OUT,
                        "Offset " + round.get(first) + " of " + first + " cannot be read: "
                                + readings.get(first).trouble + ".");
            }
            clock.pause(PAUSE_MS);
        }
    }

    private Map<TopicPartition, Long> nextRound(Map<TopicPartition, Long> offsets) {
        Map<TopicPartition, Long> round = new LinkedHashMap<>();
        int bytes = 0;
        for (var entry : offsets.entrySet()) {
            bytes += readings.computeIfAbsent(entry.getKey(), place -> new Reading()).wantedBytes;
            if (bytes > ROUND_BYTES) {
                break;
            }
            round.put(entry.getKey(), entry.getValue());
        }
        return round;
    }

    private Map<TopicPartition, FetchedRange> ask(Map<TopicPartition, Long> round, Isolation isolation) {
        var fetched = leaders.fetch(
                round,
                place -> readings.get(place).wantedBytes,
                ROUND_BYTES,
                first -> readings.get(first).emptyAnswers > 0 ? EMPTY_WAIT_MS : 0,
                isolation == Isolation.COMMITTED);
        if (fetched.throttleMs() > 0) {
            giveUpMs = clock.nowMs() + fetched.throttleMs() + PATIENCE_MS;
        }
        var answers = fetched.answers();
        var starts = startsOfRefused(answers);
        Map<TopicPartition, FetchedRange> pieces = new LinkedHashMap<>();
        round.forEach((place, offset) -> {
            var data = answers.get(place);
            if (data != null && data.errorCode() == ErrorCode.NONE.code()) {
                take(place, offset, data, isolation, fetched.firsts().contains(place))
                        .ifPresent(piece -> pieces.put(place, piece));
            } else if (starts.getOrDefault(place, offset) > offset) {
                pieces.put(
                        place, FetchedRange.without(FetchedRange.Kind.DELETED, starts.get(place), starts.get(place)));
            } else if (data != null) {
                miss(place, data);
            }
        });
        return pieces;
    }

    /** Kafka does not say on which side an offset is out of range. */
    private Map<TopicPartition, Long> startsOfRefused(Map<TopicPartition, PartitionData> answers) {
        var topics = new TreeSet<String>();
        answers.forEach((place, data) -> {
            if (data.errorCode() == ErrorCode.OFFSET_OUT_OF_RANGE.code()) {
                topics.add(place.topic());
            }
        });
        return client.partitions().bounds(topics, LogBound.START);
    }

    /** @param wasFirst only the first partition of a request is sure to get a batch of any size */
    private Optional<FetchedRange> take(
            TopicPartition place, long offset, PartitionData data, Isolation isolation, boolean wasFirst) {
        var reading = readings.get(place);
        long end = isolation == Isolation.COMMITTED ? data.lastStableOffset() : data.highWatermark();
        var piece = parse(place, offset, data, end);
        if (piece.next() > offset) {
            reading.emptyAnswers = 0;
            return Optional.of(piece);
        }
        if (end <= offset) {
            reading.trouble = "its committed records end at " + end;
        } else if (!wasFirst) {
            reading.grow();
        } else if (++reading.emptyAnswers >= EMPTY_ANSWERS_OF_A_GAP) {
            reading.emptyAnswers = 0;
            if (!mayBeRemote(place.topic())) {
                return Optional.of(FetchedRange.without(FetchedRange.Kind.BATCHES, end, end));
            }
            reading.trouble = "its remote storage does not deliver";
        }
        return Optional.empty();
    }

    /** A broker also answers with nothing, for any length of time, while it waits for remote storage. A topic whose configs are hidden may be tiered too. */
    private boolean mayBeRemote(String topic) {
        var described = client.configs().ofTopics(List.of(topic)).get(topic);
        return described.errorCode() != ErrorCode.NONE.code() || CopyTiering.mayLackLocalRecords(described.configs());
    }

    private static FetchedRange parse(TopicPartition place, long offset, PartitionData data, long end) {
        var records = data.records() == null ? RecordBytes.EMPTY : data.records();
        try {
            return FetchedRange.of(
                    records.buffer(), offset, end, Objects.requireNonNullElse(data.abortedTransactions(), List.of()));
        } catch (CorruptRecordsException e) {
            throw new ApiException(
                    ErrorCode.CORRUPT_MESSAGE,
                    "The log of " + place + " is damaged at or after offset " + offset + ". " + e.getMessage() + ".");
        }
    }

    private void miss(TopicPartition place, PartitionData data) {
        var error = ErrorCode.of(data.errorCode());
        if (error == ErrorCode.OFFSET_OUT_OF_RANGE) {
            readings.get(place).trouble = "its log ends before that";
        } else if (ErrorCategories.isTemporary(error)) {
            readings.get(place).trouble = "its leader answers " + error;
        } else {
            throw new ApiException(error, place + " cannot be read: " + error.message());
        }
    }
}
