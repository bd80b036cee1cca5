package io.barnabas.broker.tool.mirror.move;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.PartitionAdmin;
import io.barnabas.broker.tool.mirror.check.StoredBatchReader;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.mirror.WrittenBackBatches;
import io.barnabas.protocol.record.Compression;
import io.barnabas.protocol.record.Record;
import io.barnabas.protocol.record.RecordBatchBuilder;
import io.barnabas.protocol.wire.RecordBytes;

/**
 * Writes the new records of one partition to the source, at their offsets. The sequence number of a record is its
 * distance from the offset of the move, and the producer id is in our notes. So the source drops whatever a killed
 * command still had on its way, and the next command can tell our records from foreign ones.
 */
final class PartitionWriteBack {
    private static final int MOST_BATCH_BYTES = 512 << 10;
    /** The most that a record takes besides its content. */
    private static final int RECORD_OVERHEAD_BYTES = 21;

    private final TopicPartition place;
    private final WrittenBackBatches written;
    private final BackNote producer;
    private final PartitionAdmin leaders;
    private final int batchBytes;
    private RecordBatchBuilder builder;
    private long builderBytes;
    private long next;

    /** @param mostBytes of a batch at the source */
    PartitionWriteBack(TopicPartition place, long movedAt, BackNote producer, PartitionAdmin leaders, int mostBytes) {
        this.place = place;
        this.written = new WrittenBackBatches(producer.producerId(), movedAt);
        this.producer = producer;
        this.leaders = leaders;
        // A codec can make records larger.
        this.batchBytes = Math.min(MOST_BATCH_BYTES, mostBytes / 2);
    }

    /** Refuses unless the source has only our records in this range. */
    static void requireOurs(Client source, ChosenTopics topics, TopicPartition place, long from, long to) {
        long producerId = BackCommand.producerId(topics.state(), topics.state().topic(place.topic()))
                .orElse(-1);
        var ours = new WrittenBackBatches(producerId, topics.movedAt(place));
        new StoredBatchReader(source).read(place, from, to, StoredBatchReader.Isolation.UNCOMMITTED, batch -> {
            if (!ours.includes(batch)) {
                throw foreignWrite(place, batch.baseOffset());
            }
        });
    }

    static long mostBytesOf(Record record) {
        return RECORD_OVERHEAD_BYTES + RecordBatchBuilder.contentBytes(record.key(), record.value(), record.headers());
    }

    /** @param from where the partition ends at the source */
    void send(StoredBatchReader ours, ChosenTopics topics, long from) {
        next = from;
        BackRules.readNew(ours, topics, place, from, this::add);
        flush();
    }

    /** Small batches are joined, because a request takes only one for each partition. */
    private void add(Record record, Compression compression) {
        long bytes = mostBytesOf(record);
        if (builderBytes + bytes > batchBytes) {
            flush();
        }
        if (builder == null) {
            builder = new RecordBatchBuilder()
                    .compression(compression)
                    .producer(producer.producerId(), producer.producerEpoch(), written.sequenceAt(next));
        }
        builder.append(record.timestamp(), record.key(), record.value(), record.headers());
        builderBytes += bytes;
    }

    private void flush() {
        if (builder == null) {
            return;
        }
        check(leaders.append(place, RecordBytes.of(builder.build())));
        next += builder.count();
        builder = null;
        builderBytes = 0;
    }

    private void check(ProduceResponse.PartitionProduceResponse answer) {
        var error = ErrorCode.of(answer.errorCode());
        var sentence = "The source refuses the records of " + place + " from offset " + next + ": "
                + (answer.errorMessage() == null ? error.message() : answer.errorMessage());
        switch (error) {
            case NONE -> {
                if (answer.baseOffset() != next) {
                    throw foreignWrite(place, next);
                }
            }
            case DUPLICATE_SEQUENCE_NUMBER, OUT_OF_ORDER_SEQUENCE_NUMBER -> throw StepRepeater.notYet(sentence);
            default -> throw new ApiException(error, sentence);
        }
    }

    private static ApiException foreignWrite(TopicPartition place, long offset) {
        return BackRules.impossible("Somebody else has written to " + place + " at the source, at offset " + offset
                + ". Our new records may be there in part, and those from this offset on at other offsets.");
    }
}
