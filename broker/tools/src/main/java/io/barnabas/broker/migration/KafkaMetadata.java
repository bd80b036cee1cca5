package io.barnabas.broker.migration;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.metadata.controller.RecordBatchCodec;
import io.barnabas.metadata.image.MetadataException;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.message.KRaftVersionRecord;
import io.barnabas.protocol.message.VotersRecord;
import io.barnabas.protocol.metadata.AbortTransactionRecord;
import io.barnabas.protocol.metadata.BeginTransactionRecord;
import io.barnabas.protocol.metadata.EndTransactionRecord;
import io.barnabas.protocol.record.ControlRecordType;
import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.protocol.record.Record;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.MalformedMessageException;
import io.barnabas.protocol.wire.WireReader;
import io.barnabas.storage.segment.BatchScan;
import io.barnabas.storage.segment.SegmentNames;

/**
 * Reads the cluster metadata of a stopped Apache Kafka controller (KIP-630, KIP-631): its newest snapshot, and the
 * records after it. The controller must have been the only voter, because only then all of its log is committed.
 */
final class KafkaMetadata {
    private static final String SNAPSHOT = ".checkpoint";
    private static final int FRAME_VERSION = 1;

    private MetadataImage image = MetadataImage.EMPTY;
    private int kraftVersion;
    private List<Integer> voters = List.of();
    /** The records of a metadata transaction (KIP-868) that has not ended; null outside of one. */
    private List<ApiMessage> transaction;

    private KafkaMetadata() {}

    /**
     * Reads the folder {@code __cluster_metadata-0}; changes nothing.
     *
     * @throws IOException with a sentence that names the file, if it cannot be read or was written by a newer version
     */
    static KafkaMetadata read(Path folder) throws IOException {
        var metadata = new KafkaMetadata();
        var snapshots = files(folder, SNAPSHOT);
        long offset = 0;
        if (!snapshots.isEmpty()) {
            var newest = snapshots.get(snapshots.size() - 1);
            metadata.apply(newest, 0);
            offset = offsetOf(newest);
        }
        var segments = files(folder, SegmentNames.LOG);
        for (int i = 0; i < segments.size(); i++) {
            boolean isInSnapshot = i + 1 < segments.size() && offsetOf(segments.get(i + 1)) <= offset;
            if (!isInSnapshot) {
                metadata.apply(segments.get(i), offset);
            }
        }
        return metadata;
    }

    /** The files with this ending whose names begin with an offset, in the order of their offsets. */
    private static List<Path> files(Path folder, String ending) throws IOException {
        try (var files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(ending))
                    .filter(file -> SegmentNames.leadingOffset(
                                    file.getFileName().toString())
                            .isPresent())
                    .sorted()
                    .toList();
        }
    }

    private static long offsetOf(Path file) {
        return SegmentNames.leadingOffset(file.getFileName().toString()).orElseThrow();
    }

    /** Applies the records of a file from an offset on. */
    private void apply(Path file, long fromOffset) throws IOException {
        try (var channel = FileChannel.open(file)) {
            var scan = new BatchScan(channel, 0, channel.size());
            while (scan.next()) {
                if (!scan.batch().crcIsValid()) {
                    throw new IOException(file + " is damaged at position " + scan.position());
                }
                apply(scan.batch(), fromOffset);
            }
            if (scan.position() < channel.size()) {
                throw new IOException(file + " is damaged at position " + scan.position());
            }
        } catch (MalformedMessageException | CorruptRecordsException | MetadataException e) {
            throw new IOException(file + " cannot be read: " + e.getMessage(), e);
        }
    }

    private void apply(RecordBatch batch, long fromOffset) {
        for (var record : batch.records()) {
            if (record.offset() < fromOffset) {
                continue;
            }
            if (batch.isControl()) {
                applyControl(record);
            } else {
                apply(decode(record.value()));
            }
        }
    }

    private void applyControl(Record record) {
        switch (ControlRecordType.of(record.key())) {
            case KRAFT_VERSION ->
                kraftVersion = KRaftVersionRecord.read(new WireReader(record.value()), (short) 0)
                        .kRaftVersion();
            case KRAFT_VOTERS ->
                voters = VotersRecord.read(new WireReader(record.value()), (short) 0).voters().stream()
                        .map(VotersRecord.Voter::voterId)
                        .toList();
            default -> {
                // Leader changes, and the records that begin and end a snapshot, are not needed.
            }
        }
    }

    private static ApiMessage decode(ByteBuffer value) {
        var reader = new WireReader(value);
        int frame = reader.unsignedVarint();
        if (frame != FRAME_VERSION) {
            throw new MalformedMessageException("A metadata record has the unknown frame version " + frame);
        }
        int apiKey = reader.unsignedVarint();
        int version = reader.unsignedVarint();
        return RecordBatchCodec.decode(apiKey, version, reader);
    }

    /**
     * Applies a record. The records of a metadata transaction take effect when it ends. If it never ended, they are
     * ignored, as by the next controller.
     */
    private void apply(ApiMessage record) {
        if (record instanceof BeginTransactionRecord) {
            transaction = new ArrayList<>();
        } else if (record instanceof EndTransactionRecord) {
            image = image.applyAll(transaction);
            transaction = null;
        } else if (record instanceof AbortTransactionRecord) {
            transaction = null;
        } else if (transaction != null) {
            transaction.add(record);
        } else {
            image = image.apply(record);
        }
    }

    MetadataImage image() {
        return image;
    }

    /** The level of {@code kraft.version}: 1 if the voters are in the log, 0 if they are in the configuration. */
    int kraftVersion() {
        return kraftVersion;
    }

    /** The voters in the log; empty if it has none. */
    List<Integer> voters() {
        return voters;
    }
}
