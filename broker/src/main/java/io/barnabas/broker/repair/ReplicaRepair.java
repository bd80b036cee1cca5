package io.barnabas.broker.repair;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

import io.barnabas.broker.partition.Partition;
import io.barnabas.protocol.damage.RepairState;
import io.barnabas.storage.damage.DamagedRange;
import io.barnabas.storage.damage.LogDamage;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.log.DamagedSegments;
import io.barnabas.storage.log.Durability;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.repair.BatchWalks;
import io.barnabas.storage.repair.JournalReader;
import io.barnabas.storage.repair.LogCheck;
import io.barnabas.storage.repair.MissingStart;
import io.barnabas.storage.segment.SegmentNames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One attempt to make one replica whole: it checks what is suspect, and then repairs each damaged segment, oldest first. */
final class ReplicaRepair {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRepair.class);

    private final RepairContext context;
    private final Partition partition;
    private final PartitionLog log;
    private final BatchWalks walks;
    private final RepairHistory history;
    private final LostRanges losses;

    private final List<DamagedRange> lost = new ArrayList<>();
    private final Map<RangeSource, String> absent = new HashMap<>();
    private String obstacle = "";
    private boolean hasMended;
    private boolean hasDeclined;

    /**
     * How an attempt has ended.
     *
     * @param lost the ranges that nobody has
     * @param obstacle why others are still damaged; empty if none is
     */
    record Outcome(boolean hasMended, List<DamagedRange> lost, String obstacle) {
        static final Outcome NONE = new Outcome(false, List.of(), "");
    }

    ReplicaRepair(RepairContext context, Partition partition, RepairHistory history, LostRanges losses) {
        this.context = context;
        this.partition = partition;
        this.walks = walksOf(partition);
        this.log = walks.log();
        this.history = history;
        this.losses = losses;
    }

    static BatchWalks walksOf(Partition partition) {
        return new BatchWalks(partition.log(), partition.leadership().isReplicated());
    }

    /** Has the log refuse reads of what a check has found, and tells the operator what is new. Any thread. */
    static CompletionStage<Void> mark(RepairContext context, Partition partition, LogCheck check) {
        return partition.changeLog(check::mark).thenAccept(news -> announce(context, partition, news));
    }

    static void announce(RepairContext context, Partition partition, List<DamagedRange> news) {
        context.found().add(news.size());
        for (var range : news) {
            LOG.warn(
                    "{} {}",
                    partition.log().path().resolve(SegmentNames.name(range.segmentOffset(), SegmentNames.LOG)),
                    range.predicate());
        }
    }

    /**
     * @param suspects offsets in the segments that are read through first
     * @param checksFiles false if nothing new has happened since the last attempt
     */
    CompletionStage<Outcome> run(Set<Long> suspects, boolean checksFiles, UnreadSegments unread) {
        return CompletableFuture.supplyAsync(() -> check(suspects, checksFiles, unread), context.thread())
                .thenCompose(this::mark)
                .thenComposeAsync(marked -> unread.isEmpty() ? done() : mark(readAgain(unread)), context.thread())
                .thenCompose(marked -> log.view().damage().isEmpty() ? done() : repair())
                .thenCompose(repaired -> new DamagedSegments(log).isWhole() ? done() : resumeProducers())
                .thenApplyAsync(repaired -> new Outcome(hasMended, lost, obstacle), context.thread());
    }

    private CompletionStage<Void> mark(LogCheck check) {
        return check.hasFound() ? mark(context, partition, check) : done();
    }

    /** The page cache would hide a bad sector that the scan has met. */
    private LogCheck readAgain(UnreadSegments unread) {
        var check = new LogCheck(walks, Optional.of(context.uncached()));
        onDisk(() -> unread.readAgain(check, partition.clock().steadyMs()));
        hasMended |= unread.isEmpty() && !check.hasFound();
        obstacle = unread.isEmpty() ? "" : "The disk fails to read some of its files, which may pass.";
        return check;
    }

    private LogCheck check(Set<Long> suspects, boolean checksFiles, UnreadSegments unread) {
        var check = new LogCheck(walks, Optional.empty());
        var view = check.view();
        if (checksFiles) {
            onDisk(check::checkFiles);
        }
        suspects.stream()
                .map(offset -> view.extentAt(offset).segment().baseOffset())
                .distinct()
                .forEach(base -> onDisk(() -> check.checkSegment(base)));
        unread.add(check.unread(), partition.clock().steadyMs());
        return check;
    }

    private CompletionStage<Void> repair() {
        return CompletableFuture.runAsync(() -> onDisk(log::listSegments), context.thread())
                .thenCompose(saved -> partition.changeLog(this::prepare))
                .thenComposeAsync(prepared -> leaveStartToStore(), context.thread())
                .thenComposeAsync(left -> rewriteAll(), context.thread())
                .thenComposeAsync(rewritten -> giveUpLostStart(), context.thread());
    }

    /** Local retention would have deleted these segments too. */
    private CompletionStage<Void> leaveStartToStore() {
        return dropStart(hole -> partition.mayLeaveToStore(hole.endOffset())).thenAccept(dropped -> {});
    }

    /** Operators delete the oldest segments to free space. Unlike a hole, a raised start shows consumers what they miss. */
    private CompletionStage<Void> giveUpLostStart() {
        var tier = partition.tier();
        // With uploads, the log begins in the store, and the first local segments leave a hole.
        // Batches that were declined may be taken later. A leader with a raised start would make the others delete
        // them.
        if (lost.isEmpty() || hasDeclined || (tier != null && tier.pointer().exists())) {
            return done();
        }
        return dropStart(LogDamage.NONE.with(lost)::includes)
                .thenAcceptAsync(
                        dropped -> {
                            lost.removeIf(
                                    range -> range.endOffset() <= log.view().localStartOffset());
                            history.add(log.partition(), dropped, RepairState.GIVEN_UP);
                            if (!dropped.isEmpty()) {
                                // If such a segment is put back with a flaw, no start may take that for a torn write.
                                onDisk(() -> context.logs().checkpointUnlessFull(log.directory()));
                            }
                        },
                        context.thread());
    }

    /** Returns the holes that the local log now begins behind. */
    private CompletionStage<List<DamagedRange>> dropStart(Predicate<DamagedRange> mayGo) {
        int truncations = log.truncations();
        var holes = new MissingStart(walks).holes().stream().takeWhile(mayGo).toList();
        if (holes.isEmpty()) {
            return CompletableFuture.completedFuture(holes);
        }
        long end = holes.get(holes.size() - 1).endOffset();
        return partition.changeLog(() -> {
            if (partition.log() != log || log.truncations() != truncations || !partition.dropMissingStart(end)) {
                return List.of();
            }
            LOG.warn(
                    "The segments of {} before offset {} are missing, so its log there begins at that offset",
                    log,
                    end);
            hasMended = true;
            return holes;
        });
    }

    private CompletionStage<Void> resumeProducers() {
        return partition.changeLog(() -> {
            hasMended |= partition.log() == log && new DamagedSegments(log).resumeProducers(nowMs());
            return null;
        });
    }

    private Void prepare() throws StorageException {
        if (partition.log() == log) {
            new DamagedSegments(log).rollIfDamaged(nowMs());
        }
        return null;
    }

    private CompletionStage<Void> rewriteAll() {
        if (log.view().damage().isEmpty()) {
            return done();
        }
        // A start must trust the segments behind a hole, and compact what a repair brings.
        onDisk(() -> log.flushRolled(nowMs()));
        onDisk(log::listSegments);
        var rewritten = log.directory().rewritten();
        if (log.mayHaveGaps()) {
            onDisk(() -> context.logs().checkpointCleaned(log.directory()));
        }
        if (!rewritten.add(log.partition())) {
            obstacle = "It waits for the end of a compaction.";
            return done();
        }
        var sources = sources();
        var all = done();
        for (long base : log.view().damage().ranges().stream()
                .map(DamagedRange::segmentOffset)
                .distinct()
                .toList()) {
            all = all.thenComposeAsync(before -> rewrite(base, sources), context.thread());
        }
        return all.whenComplete((nothing, failure) -> rewritten.remove(log.partition()));
    }

    private CompletionStage<Void> rewrite(long segmentOffset, List<RangeSource> sources) {
        return new SegmentRepair(partition, walks, segmentOffset, sources, absent, losses, context.thread())
                .run()
                .thenCompose(this::take);
    }

    /** What is asked after a segment's own file, in this order. Replicas in sync are the least likely to be down. */
    private List<RangeSource> sources() {
        var leadership = partition.leadership();
        var sources = new ArrayList<RangeSource>();
        if (log.config().durability() == Durability.FSYNC) {
            sources.add(new LocalSource("the journal", new JournalReader(log)::read));
        }
        leadership.replicas().stream()
                .filter(id -> id != context.brokerId())
                .sorted(Comparator.comparing(id -> !leadership.isr().contains(id)))
                .forEach(id -> sources.add(new ReplicaSource(context.peers(), partition, id)));
        var tier = partition.tier();
        if (tier != null && tier.pointer().exists() && !tier.pointer().outdated()) {
            sources.add(new StoreSource(tier));
        }
        return sources;
    }

    private CompletionStage<Void> take(SegmentRepair.Result result) {
        context.copiedBytes().add(result.copiedBytes());
        lost.addAll(result.lost());
        hasDeclined |= result.hasDeclined();
        obstacle = obstacle.isEmpty() ? result.obstacle() : obstacle;
        if (!result.mended().isEmpty()) {
            hasMended = true;
            onDisk(log::listSegments);
            tell(result);
        }
        return result.deletedBelow() == 0
                ? done()
                : partition.changeLog(() -> {
                    hasMended |= partition.log() == log && partition.dropRecordsBelow(result.deletedBelow());
                    return null;
                });
    }

    private void tell(SegmentRepair.Result result) {
        var left = log.view().damage();
        var repaired = result.mended().stream()
                .filter(range -> !left.includes(range)
                        && left.firstBetween(range.fromOffset(), range.endOffset())
                                .isEmpty()
                        && result.givenUp().stream()
                                .noneMatch(part -> part.overlaps(range.fromOffset(), range.endOffset())))
                .toList();
        history.add(log.partition(), repaired, RepairState.REPAIRED);
        history.add(log.partition(), result.givenUp(), RepairState.GIVEN_UP);
        long base = result.mended().get(0).segmentOffset();
        LOG.info(
                "{} is written again from its intact batches and {} bytes of others{}{}",
                log.path().resolve(SegmentNames.name(base, SegmentNames.LOG)),
                result.copiedBytes(),
                left.inSegment(base).isEmpty() ? "" : ", but is not whole yet",
                result.stray()
                        .map(path -> ". The damaged file is kept in " + path)
                        .orElse(""));
        result.givenUp()
                .forEach(part -> LOG.warn(
                        "An operator has given up the offsets {} to {} of {}",
                        part.fromOffset(),
                        part.endOffset() - 1,
                        partition));
    }

    private long nowMs() {
        return partition.clock().nowMs();
    }

    private static CompletionStage<Void> done() {
        return CompletableFuture.completedFuture(null);
    }

    private interface DiskStep {
        void run() throws StorageException;
    }

    private static void onDisk(DiskStep step) {
        try {
            step.run();
        } catch (StorageException e) {
            throw new CompletionException(e);
        }
    }
}
