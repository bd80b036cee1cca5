package io.barnabas.broker.migration;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

import io.barnabas.metadata.quorum.OwnerOnly;
import io.barnabas.protocol.message.KRaftVersionRecord;
import io.barnabas.protocol.message.SnapshotFooterRecord;
import io.barnabas.protocol.message.SnapshotHeaderRecord;
import io.barnabas.protocol.message.VotersRecord;
import io.barnabas.protocol.metadata.PartitionRecord;
import io.barnabas.protocol.metadata.RegisterBrokerRecord;
import io.barnabas.protocol.record.ControlRecordType;
import io.barnabas.protocol.record.RecordBatchBuilder;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.Message;
import io.barnabas.protocol.wire.WireWriter;
import io.barnabas.storage.segment.SegmentNames;

/**
 * Writes cluster metadata as a snapshot of Apache Kafka's controller (KIP-630): batches of metadata records between
 * control records that begin and end it.
 *
 * @param endOffset where the metadata log continues
 * @param epoch the epoch of the last leader
 * @param metadataVersion the level of the cluster, which limits the versions of records
 * @param voters null if the configuration names them, as without KIP-853
 */
record KafkaSnapshot(long endOffset, int epoch, int metadataVersion, VotersRecord voters) {
    private static final int RECORDS_PER_BATCH = 1_000;
    private static final int EPOCH_DIGITS = 10;
    private static final int FRAME_VERSION = 1;

    /** The first level of metadata.version whose records have fields for log directories. */
    private static final int WITH_DIRECTORIES = 17;

    private static final int WITH_ELIGIBLE_LEADERS = 23;
    private static final int WITH_CORDONED_DIRECTORIES = 30;

    /** Writes the file into a folder; it is on the disk when this returns. */
    void write(Path folder, Stream<? extends ApiMessage> records, long nowMs) throws IOException {
        var digits = Integer.toString(epoch);
        var suffix = "-" + "0".repeat(EPOCH_DIGITS - digits.length()) + digits + ".checkpoint";
        var file = folder.resolve(SegmentNames.name(endOffset, suffix));
        try (var channel = OwnerOnly.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            var batch = batch(0).control();
            append(
                    batch,
                    ControlRecordType.SNAPSHOT_HEADER,
                    new SnapshotHeaderRecord().lastContainedLogTimestamp(nowMs),
                    nowMs);
            if (voters != null) {
                append(batch, ControlRecordType.KRAFT_VERSION, new KRaftVersionRecord().kRaftVersion((short) 1), nowMs);
                append(batch, ControlRecordType.KRAFT_VOTERS, voters, nowMs);
            }
            long offset = write(channel, batch, 0);
            batch = batch(offset);
            for (var each = records.iterator(); each.hasNext(); ) {
                batch.append(nowMs, null, framed(each.next()));
                if (batch.count() == RECORDS_PER_BATCH || !each.hasNext()) {
                    offset = write(channel, batch, offset);
                    batch = batch(offset);
                }
            }
            batch.control();
            append(batch, ControlRecordType.SNAPSHOT_FOOTER, new SnapshotFooterRecord(), nowMs);
            write(channel, batch, offset);
            channel.force(true);
        }
        StoppedNode.DISK.forceDirectory(folder);
    }

    private RecordBatchBuilder batch(long offset) {
        return new RecordBatchBuilder().baseOffset(offset).partitionLeaderEpoch(epoch);
    }

    /** Returns the offset after the batch. */
    private static long write(FileChannel channel, RecordBatchBuilder batch, long offset) throws IOException {
        var bytes = batch.build();
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
        return offset + batch.count();
    }

    private static void append(RecordBatchBuilder batch, ControlRecordType type, Message content, long nowMs) {
        var value = new WireWriter();
        content.write(value, (short) 0);
        batch.append(nowMs, type.key(), value.toByteBuffer(), List.of());
    }

    private byte[] framed(ApiMessage record) {
        short version = 0;
        if (record instanceof PartitionRecord partition) {
            version = adapt(partition);
        } else if (record instanceof RegisterBrokerRecord broker) {
            version = adapt(broker);
        }
        var value = new WireWriter();
        value.unsignedVarint(FRAME_VERSION);
        value.unsignedVarint(record.apiKey());
        value.unsignedVarint(version);
        record.write(value, version);
        return value.toByteArray();
    }

    /**
     * Removes the fields that do not exist in the cluster's metadata.version, and returns the version of the record.
     */
    private short adapt(PartitionRecord partition) {
        if (metadataVersion >= WITH_ELIGIBLE_LEADERS) {
            return 2;
        }
        partition.eligibleLeaderReplicas(null).lastKnownElr(null);
        if (metadataVersion >= WITH_DIRECTORIES) {
            return 1;
        }
        partition.directories(List.of());
        return 0;
    }

    private short adapt(RegisterBrokerRecord broker) {
        if (metadataVersion >= WITH_CORDONED_DIRECTORIES) {
            return 4;
        }
        broker.cordonedLogDirs(null);
        if (metadataVersion >= WITH_DIRECTORIES) {
            return 3;
        }
        broker.logDirs(List.of());
        return 2;
    }
}
