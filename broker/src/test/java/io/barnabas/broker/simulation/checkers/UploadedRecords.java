package io.barnabas.broker.simulation.checkers;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.barnabas.broker.simulation.clients.Target;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.broker.simulation.machines.SimulatedStore;
import io.barnabas.broker.simulation.machines.SimulatedStore.CallKind;
import io.barnabas.broker.simulation.machines.SimulatedStore.StoreCall;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.record.Record;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordBatches;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.storage.log.AbandonedRecords;
import io.barnabas.storage.remote.IndexCache;
import io.barnabas.storage.remote.UploadIndex;
import io.barnabas.storage.remote.UploadName;
import io.barnabas.storage.remote.UploadSummary;
import io.barnabas.storage.remote.UploadedLog;

/**
 * Follows the committed pointer of one partition, and reads what it names. The uploads must be complete, contiguous and
 * equal to the committed records. An uploaded record must never change, and no object that the pointer names may go.
 */
public final class UploadedRecords {
    /** A batch in the store. The index of its upload says whether it is aborted. */
    public record UploadedBatch(
            long producerId,
            long baseOffset,
            long nextOffset,
            int leaderEpoch,
            long crc,
            boolean isAborted,
            List<Record> records) {}

    /** An upload, with the keys of its objects. */
    public record Upload(UploadSummary line, UploadIndex index, List<String> keys, List<UploadedBatch> batches) {}

    private final SimulatedCluster cluster;
    private final SimulatedStore store;
    private final Target target;
    private final boolean isCompacted;
    private final IndexCache indexes = new IndexCache(Long.MAX_VALUE);
    private final Map<String, Upload> uploads = new HashMap<>();
    private final Map<Long, UploadedBatch> batches = new HashMap<>();
    private final Set<String> named = new HashSet<>();
    private final List<Runnable> checks = new ArrayList<>();
    private List<Upload> chain = List.of();
    private TierPointer pointer = TierPointer.NONE;
    private MetadataImage followed;
    private long highestEnd;
    private int leastLeaderEpoch;
    private long highestStart;
    /** The uploads below this offset were restored. */
    private long inheritedEnd;

    UploadedRecords(SimulatedCluster cluster, Target target, boolean isCompacted) {
        this.cluster = cluster;
        this.store = cluster.network().store();
        this.target = target;
        this.isCompacted = isCompacted;
        cluster.alwaysCheck(this::follow);
        store.watch(this::check);
    }

    /** The last one that was checked. */
    public TierPointer pointer() {
        return pointer;
    }

    /** The uploads that the pointer names, oldest first. */
    public List<Upload> chain() {
        return chain;
    }

    /** All that a pointer has ever named. */
    public Collection<Upload> everNamed() {
        return uploads.values();
    }

    /** The highest tiered end so far, also of a folder that is given up. */
    public long highestEnd() {
        return highestEnd;
    }

    /**
     * The highest log start that a replica may have had, also while tiering was off. It has then forgotten the earlier
     * epochs, although metadata from a backup or a new pointer may bring their records back.
     */
    long highestStart() {
        return highestStart;
    }

    /** The partition is restored from another one, and must have its batches below an offset. */
    public void inherit(UploadedRecords source, long endOffset) {
        batches.putAll(source.batches);
        batches.values().removeIf(batch -> batch.baseOffset >= endOffset);
        inheritedEnd = endOffset;
        follow();
    }

    /** Precondition: all batches are uploaded. A marker is no batch of its producer. */
    boolean isOnlyInRestoredBatches(long producerId) {
        var own = batches.values().stream()
                .filter(batch -> batch.producerId == producerId)
                .toList();
        return own.stream().anyMatch(batch -> batch.baseOffset < inheritedEnd)
                && own.stream().noneMatch(batch -> batch.baseOffset >= inheritedEnd && !batch.records.isEmpty());
    }

    /** Null if no such batch was uploaded. */
    public UploadedBatch batchAt(long baseOffset) {
        return batches.get(baseOffset);
    }

    public boolean names(String key) {
        return named.contains(key);
    }

    public void checkEachPointer(Runnable check) {
        checks.add(check);
    }

    /** The metadata will be that of a backup. Until a leader has replaced its old pointer, the last one counts. */
    public void awaitRecovery() {
        leastLeaderEpoch = AbandonedRecords.EPOCH_GAP;
    }

    private void check(StoreCall call) {
        if (call.kind() == CallKind.DELETE || call.kind() == CallKind.PUT) {
            follow();
            // A restored upload may be copied twice, with the same content.
            boolean isCopy = call.kind() == CallKind.PUT && isRestored(call.key());
            check(isCopy || !named.contains(call.key()), "names an object that is changed by " + call);
        }
    }

    private boolean isRestored(String key) {
        return UploadName.ofKey(pointer.folder(), key)
                .filter(name -> name.firstOffset() < inheritedEnd)
                .isPresent();
    }

    @SuppressWarnings("ReferenceEquality") // This runs after each event, and most leave the same object.
    private void follow() {
        var image = cluster.newestImage();
        if (image == followed) {
            return;
        }
        followed = image;
        var next = image.tiers().pointer(target.topicId(), target.partition());
        if (next == pointer || next.equals(pointer) || next.outdated() || isFromBackup(image)) {
            return;
        }
        cluster.events()
                .log(target.history() + ": revision " + next.revision() + " has the offsets from " + next.startOffset()
                        + " to " + next.endOffset() + ", last " + next.lastUpload());
        if (!next.folder().equals(pointer.folder())) {
            highestStart = Math.max(highestStart, pointer.endOffset());
            batches.values().removeIf(batch -> batch.baseOffset >= inheritedEnd);
        } else if (pointer.hasRecords() || leastLeaderEpoch == 0) {
            // A log start above all uploads is not in the store, so lost metadata takes it along.
            check(next.endOffset() >= pointer.endOffset(), "has its tiered end fall to " + next.endOffset());
        }
        if (next.isRestoring() != pointer.isRestoring()) {
            // From now on the objects must be in the partition's own folder.
            chain = List.of();
        }
        pointer = next;
        highestStart = Math.max(highestStart, next.startOffset());
        highestEnd = Math.max(highestEnd, next.endOffset());
        try {
            readChain();
        } catch (IOException e) {
            throw new AssertionError("The uploads of " + pointer + " cannot be read", e);
        }
        checks.forEach(Runnable::run);
    }

    private boolean isFromBackup(MetadataImage image) {
        var topic = image.topics().byId(target.topicId());
        return leastLeaderEpoch > 0
                && (topic == null || topic.partition(target.partition()).leaderEpoch() < leastLeaderEpoch);
    }

    private void readChain() throws IOException {
        var log = new UploadedLog(store, indexes, pointer);
        var next = new ArrayList<Upload>();
        long offset = pointer.startOffset();
        for (var line : liveLines(log)) {
            boolean fits = next.isEmpty() ? line.firstOffset() <= offset : line.firstOffset() == offset;
            if (!fits) {
                throw failure("has " + line + " after offset " + offset);
            }
            var upload = uploads.get(line.name());
            next.add(upload != null ? upload : read(log, line));
            offset = line.endOffset();
        }
        check(offset == pointer.endOffset(), "has uploads that end at " + offset);
        boolean extendsChain = next.size() >= chain.size()
                && (chain.isEmpty() || next.get(chain.size() - 1).line.equals(chain.get(chain.size() - 1).line));
        if (!extendsChain) {
            named.clear();
        }
        for (var upload : next.subList(extendsChain ? chain.size() : 0, next.size())) {
            named.addAll(upload.keys);
            check(pointer.isRestoring() || store.objects().keySet().containsAll(upload.keys), "lacks " + upload.keys);
        }
        chain = next;
    }

    private List<UploadSummary> liveLines(UploadedLog log) throws IOException {
        var lines = new ArrayList<UploadSummary>();
        if (pointer.hasRecords()) {
            for (var group : log.newest().groups()) {
                if (group.endOffset() > pointer.startOffset()) {
                    lines.addAll(log.index(group.name()).uploads());
                }
            }
            lines.addAll(log.newest().uploads());
            lines.removeIf(line -> line.endOffset() <= pointer.startOffset());
        }
        return lines;
    }

    private Upload read(UploadedLog log, UploadSummary line) throws IOException {
        var index = log.index(line.name());
        var folder = pointer.folder() + line.name() + "/";
        var upload = new Upload(line, index, new ArrayList<>(List.of(folder + UploadName.INDEX)), new ArrayList<>());
        long offset = line.firstOffset();
        long sizeBytes = 0;
        for (var part : index.parts()) {
            upload.keys.add(folder + part.key());
            for (var batch : new RecordBatches(log.download(part))) {
                boolean fits = batch.baseOffset() == offset
                        || (sizeBytes == 0 && batch.baseOffset() < offset && offset < batch.nextOffset())
                        || (isCompacted && batch.baseOffset() > offset);
                check(fits, "has a batch at " + batch.baseOffset() + " after offset " + offset);
                upload.batches.add(compare(batch, index));
                offset = batch.nextOffset();
                sizeBytes += batch.sizeBytes();
            }
        }
        check(offset == line.endOffset() || isCompacted, "has records up to " + offset + " in " + line);
        check(sizeBytes == line.sizeBytes(), "has " + sizeBytes + " bytes in " + line);
        uploads.put(line.name(), upload);
        return upload;
    }

    private UploadedBatch compare(RecordBatch batch, UploadIndex index) {
        boolean isAborted = batch.isTransactional()
                && !batch.isControl()
                && index.aborted().stream()
                        .anyMatch(aborted -> aborted.producerId() == batch.producerId()
                                && aborted.firstOffset() <= batch.lastOffset()
                                && batch.baseOffset() < aborted.lastOffset());
        var records = new ArrayList<Record>();
        if (isCompacted) {
            batch.records().forEach(records::add);
        }
        var here = new UploadedBatch(
                batch.producerId(),
                batch.baseOffset(),
                batch.nextOffset(),
                batch.partitionLeaderEpoch(),
                batch.crc(),
                isAborted,
                records);
        var before = batches.put(batch.baseOffset(), here);
        if (before != null && !isSame(here, before.nextOffset, before.leaderEpoch, before.crc)) {
            throw failure("has uploaded " + here + " where it had uploaded " + before);
        }
        var committed = cluster.committed().of(target.id()).get(batch.baseOffset());
        if (!target.history().mayHaveLost(batch.nextOffset(), here.leaderEpoch)
                && batch.baseOffset() >= inheritedEnd
                && (committed == null
                        || !isSame(here, committed.nextOffset(), committed.leaderEpoch(), committed.crc()))) {
            throw failure("has uploaded " + here + " where the replicas have committed " + committed);
        }
        return here;
    }

    private boolean isSame(UploadedBatch batch, long nextOffset, int leaderEpoch, long crc) {
        return batch.nextOffset == nextOffset && batch.leaderEpoch == leaderEpoch && (batch.crc == crc || isCompacted);
    }

    /** Whether the size and the largest timestamp in the pointer are those of its uploads. */
    public boolean hasExactTotals() {
        return pointer.sizeBytes()
                        == chain.stream()
                                .mapToLong(upload -> upload.line.sizeBytes())
                                .sum()
                && pointer.maxTimestampMs()
                        == chain.stream()
                                .mapToLong(upload -> upload.line.maxTimestampMs())
                                .max()
                                .orElse(-1);
    }

    private void check(boolean holds, String otherwise) {
        if (!holds) {
            throw failure(otherwise);
        }
    }

    private AssertionError failure(String finding) {
        return target.history().failure(finding + ". " + pointer);
    }
}
