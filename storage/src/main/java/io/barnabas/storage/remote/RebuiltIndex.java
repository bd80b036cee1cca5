package io.barnabas.storage.remote;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.protocol.record.EndTransactionMarker;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordBatches;
import io.barnabas.protocol.tier.UploadIndexData;
import io.barnabas.protocol.tier.UploadIndexData.PartEntry;
import io.barnabas.protocol.wire.Chunk;
import io.barnabas.storage.epoch.EpochStart;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.log.ReadIsolation;
import io.barnabas.storage.producer.AbortedTransaction;
import io.barnabas.storage.producer.UploadedProducers;
import io.barnabas.storage.remote.UploadChain.ChainLink;

/**
 * Derives a lost index from the index before it and from the batches, which have checksums of their own. It needs the
 * disk only for parts that are lost too. Used once. Blocks.
 */
final class RebuiltIndex {
    /** The size of a part that stands for lost records. No batch is that small, so every reader finds it damaged. */
    static final int UNKNOWN_PART_BYTES = 1;

    private final UploadRepair repair;
    private final PartitionLog log;
    private final UploadedLog uploaded;
    private final ChainLink link;
    private final UploadName name;
    private final UnindexedUploads earlierUploads;
    private final long firstOffset;
    private final long endOffset;
    private final UploadIndexData data = new UploadIndexData();
    /** By the offset of the marker. */
    private final TreeMap<Long, AbortedTransaction> aborted = new TreeMap<>();
    /** The first offset in this upload of each open transaction, by its producer. */
    private final Map<Long, Long> open = new HashMap<>();

    private final List<EpochStart> epochs = new ArrayList<>();
    private long nextOffset;

    RebuiltIndex(UploadRepair repair, ChainLink link) throws IOException {
        this.repair = repair;
        this.link = link;
        log = repair.log();
        uploaded = repair.uploaded();
        name = UploadName.parse(link.name()).orElseThrow(() -> new IOException("An index names an invalid upload"));
        earlierUploads = new UnindexedUploads(log, uploaded, name);
        firstOffset = Math.min(name.firstOffset(), link.upload().firstOffset());
        endOffset = link.upload().endOffset();
        nextOffset = firstOffset;
    }

    /** @param despiteLoss whether to write it also if records stay lost, because other uploads are found through it */
    void write(boolean despiteLoss) throws IOException {
        var producers = producersFrom(takeOverPrevious());
        addParts(name.firstOffset(), "-earlier", producers);
        boolean isWhole = endAt(name.firstOffset());
        if (!isWhole) {
            // The lost records may have ended any transaction.
            producers = producersFrom(new byte[0]);
        }
        addParts(endOffset, "", producers);
        if (!endAt(endOffset)) {
            isWhole = false;
            producers = producersFrom(new byte[0]);
        }
        if ((isWhole || despiteLoss) && addLaterAborts()) {
            addOwnLine(isWhole);
            UploadWriter.store(
                    uploaded,
                    link.name(),
                    data.producers(producers.encode(repair.nowMs())),
                    aborted.values(),
                    isWhole ? epochs : log.epochsBelow(endOffset));
        }
    }

    private UploadedProducers producersFrom(byte[] state) throws IOException {
        return new UploadedProducers(log.partition(), log.producerExpirationMs(), state, repair.nowMs());
    }

    /** Returns its producers. Its lines reach further back than the pointer, as older backups need. */
    private byte[] takeOverPrevious() throws IOException {
        var known = withPrevious();
        var groups = new ArrayList<>(known.groups());
        var uploads = known.uploads().subList(0, known.uploads().size() - 1);
        var earlier = uploads.isEmpty() ? known.groups() : uploads;
        if (earlier.isEmpty()) {
            data.logStartOffset(firstOffset);
            return new byte[0];
        }
        var line = earlier.get(earlier.size() - 1);
        if (!uploads.isEmpty()
                && line.endOffset() > uploaded.pointer().startOffset()
                && uploaded.intactIndexData(line.name()).isEmpty()) {
            new RebuiltIndex(repair, new ChainLink(known.groups(), uploads, false)).write(false);
        }
        var previous = uploaded.intactIndexData(line.name());
        if (previous.isPresent()) {
            var index = UploadIndex.of(line.name(), previous.get());
            groups = new ArrayList<>(index.groups());
            if (uploads.isEmpty()) {
                groups.add(line);
            } else {
                uploads = index.uploads();
            }
            data.logStartOffset(index.logStartOffset());
            epochs.addAll(index.epochs());
            addAborted(index.aborted(), firstOffset);
        } else {
            data.logStartOffset(Math.min(firstOffset, uploaded.pointer().startOffset()));
            if (repair.logAgrees()) {
                epochs.addAll(log.epochsBelow(firstOffset));
            }
        }
        data.groupCount(groups.size());
        Stream.concat(groups.stream(), uploads.stream())
                .forEach(each -> data.lines().add(each.toEntry()));
        return previous.map(UploadIndexData::producers).orElse(new byte[0]);
    }

    /** The upload before the oldest one of a pointer may still exist for a backup. */
    private ChainLink withPrevious() throws IOException {
        if (firstOffset == 0 || link.groups().size() + link.uploads().size() > 1) {
            return link;
        }
        var links = UploadChain.of(uploaded.at(uploaded.pointer().next(link.name(), 0, endOffset, -1, 0, -1)))
                .links();
        var last = links.get(links.size() - 1);
        return last.upload().firstOffset() == firstOffset ? last : link;
    }

    private void addParts(long limitOffset, String suffix, UploadedProducers producers) throws IOException {
        for (int number = 0; nextOffset < limitOffset; number++) {
            var part = UploadName.part(number) + suffix;
            var key = uploaded.ownKey(link.name(), part);
            var batches = stored(key);
            if (!follows(batches, limitOffset, true) || (number > 0 && !joinsLastPart(batches))) {
                batches = fromElsewhere(limitOffset);
                if (!follows(batches, limitOffset, true)) {
                    return;
                }
                uploaded.store().put(key, new Chunk.Bytes(batches.duplicate()));
            }
            if (number > 0 && link.isGuessed()) {
                fillGapBefore(batches.getLong(0), part + "-gap", producers);
            }
            addPart(part, batches, producers);
        }
    }

    /** Without the upload's size, nothing shows that the last part was cut. So what the disk has in the gap is added. */
    private void fillGapBefore(long offset, String key, UploadedProducers producers) throws IOException {
        if (offset > nextOffset && repair.logAgrees()) {
            var local = LocalBatches.read(log, nextOffset, offset, UploadedPart.MAX_BYTES);
            if (follows(local, offset, true)) {
                uploaded.store().put(uploaded.ownKey(link.name(), key), new Chunk.Bytes(local.duplicate()));
                addPart(key, local, producers);
            }
        }
    }

    private void addPart(String key, ByteBuffer batches, UploadedProducers producers) {
        var part = new PartEntry().key(key).maxTimestampMs(-1);
        for (var batch : new RecordBatches(batches)) {
            UploadWriter.count(batch, part);
            producers.add(batch);
            add(batch);
        }
        data.parts().add(part.crc(UploadRepair.crcOf(batches)).endOffset(nextOffset));
    }

    private boolean joinsLastPart(ByteBuffer batches) throws IOException {
        var first = new RecordBatches(batches).iterator().next();
        int lastBytes = data.parts().get(data.parts().size() - 1).sizeBytes();
        return first.baseOffset() <= nextOffset || (UploadWriter.explainsGap(log, lastBytes, first) && !lacksBytes());
    }

    /** Whether the parts in the store are smaller than a later index says. */
    private boolean lacksBytes() throws IOException {
        if (link.isGuessed()) {
            return false;
        }
        var objects = new ArrayList<ObjectStore.StoredObject>();
        uploaded.store().list(uploaded.ownKey(link.name(), ""), page -> {
            objects.addAll(page);
            return true;
        });
        long storedBytes = objects.stream()
                .filter(object -> !UploadName.isIndex(object.key()))
                .mapToLong(ObjectStore.StoredObject::sizeBytes)
                .sum();
        return storedBytes < link.upload().sizeBytes();
    }

    private ByteBuffer fromElsewhere(long limitOffset) throws IOException {
        var local = LocalBatches.read(log, nextOffset, limitOffset, UploadedPart.MAX_BYTES);
        // A backup must not lose the values that compaction has removed since.
        if (repair.logAgrees() && follows(local, limitOffset, false)) {
            return local;
        }
        return nextOffset < name.firstOffset() ? earlierUploads.batchesFrom(nextOffset) : ByteBuffer.allocate(0);
    }

    private ByteBuffer stored(String key) throws IOException {
        try {
            return ByteBuffer.wrap(uploaded.store().get(key, UploadWriter.MAX_BYTES));
        } catch (NoSuchObjectException e) {
            return ByteBuffer.allocate(0);
        }
    }

    /** Whether these are the next batches, and sound. */
    private boolean follows(ByteBuffer bytes, long limitOffset, boolean mayHaveGaps) {
        long offset = nextOffset;
        try {
            var batches = new RecordBatches(bytes);
            for (var batch : batches) {
                boolean isFull =
                        batch.baseOffset() <= offset && batch.count() == batch.nextOffset() - batch.baseOffset();
                if (!batch.crcIsValid() || batch.lastOffset() < offset || !(isFull || mayHaveGaps)) {
                    return false;
                }
                offset = batch.nextOffset();
            }
            return offset > nextOffset && offset <= limitOffset && !batches.endsWithPartialBatch();
        } catch (CorruptRecordsException e) {
            return false;
        }
    }

    private void add(RecordBatch batch) {
        if (batch.partitionLeaderEpoch()
                > (epochs.isEmpty() ? -1 : epochs.get(epochs.size() - 1).epoch())) {
            epochs.add(new EpochStart(batch.partitionLeaderEpoch(), batch.baseOffset()));
        }
        if (batch.isControl()) {
            var first = open.remove(batch.producerId());
            if (first != null
                    && EndTransactionMarker.of(batch)
                            .filter(marker -> !marker.committed())
                            .isPresent()) {
                aborted.putIfAbsent(
                        batch.baseOffset(), new AbortedTransaction(batch.producerId(), first, batch.baseOffset(), -1));
            }
        } else if (batch.isTransactional()) {
            open.putIfAbsent(batch.producerId(), batch.baseOffset());
        }
        nextOffset = batch.nextOffset();
    }

    /** Returns whether the parts reach an offset. Otherwise the rest is lost, with the transactions that it may end. */
    private boolean endAt(long offset) {
        if (nextOffset >= offset) {
            return true;
        }
        long undecided = open.values().stream().min(Comparator.naturalOrder()).orElse(nextOffset);
        data.parts().removeIf(part -> part.endOffset() > undecided);
        data.parts()
                .add(new PartEntry()
                        .key("part-lost")
                        .sizeBytes(UNKNOWN_PART_BYTES)
                        .endOffset(offset)
                        .maxTimestampMs(-1));
        open.clear();
        nextOffset = offset;
        return false;
    }

    /** Returns whether the outcomes of the transactions that are open at the end are known. */
    private boolean addLaterAborts() throws IOException {
        if (open.isEmpty()) {
            return true;
        }
        if (endOffset < uploaded.pointer().endOffset()) {
            var next = uploaded.intactIndex(
                    new UploadCheck(uploaded).linkAt(endOffset).name());
            if (next.isPresent()) {
                addAborted(next.get().aborted(), endOffset);
                return true;
            }
        }
        if (!repair.logAgrees()) {
            return false;
        }
        long offset = log.view().localStartOffset() < endOffset ? endOffset - 1 : endOffset;
        var read = log.read(offset, 1, ReadIsolation.COMMITTED, true);
        read.copyTo(ByteBuffer.allocate(read.records().sizeBytes()));
        if (read.records().sizeBytes() == 0 || log.cleanedOffset() > endOffset) {
            return false;
        }
        addAborted(read.abortedTransactions(), endOffset);
        return true;
    }

    private void addAborted(List<AbortedTransaction> known, long openAtOffset) {
        UploadIndex.overlapping(known, openAtOffset, openAtOffset)
                .forEach(each -> aborted.put(each.lastOffset(), each));
    }

    private void addOwnLine(boolean isWhole) {
        var line = link.upload();
        if (link.isGuessed()) {
            long bytes = data.parts().stream().mapToLong(PartEntry::sizeBytes).sum();
            long maxMs = data.parts().stream()
                    .mapToLong(PartEntry::maxTimestampMs)
                    .max()
                    .orElseThrow();
            long retainedFromMs = isWhole && maxMs >= 0 ? maxMs : repair.nowMs();
            line = new UploadSummary(
                    link.name(), firstOffset, endOffset, line.bytesBefore(), bytes, maxMs, retainedFromMs);
        }
        data.lines().add(line.toEntry());
    }
}
