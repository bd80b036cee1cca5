package io.barnabas.broker.tier;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BooleanSupplier;

import io.barnabas.broker.partition.RemoteLogs;
import io.barnabas.broker.partition.TieredReplica;
import io.barnabas.broker.tier.StoreProblems.StoreWork;
import io.barnabas.broker.tier.TierCounts.TierCount;
import io.barnabas.metadata.image.NewestBackup;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.file.Throttle;
import io.barnabas.storage.log.LogView;
import io.barnabas.storage.log.ReadIsolation;
import io.barnabas.storage.log.ReadResult;
import io.barnabas.storage.log.TimestampOffset;
import io.barnabas.storage.remote.PartCache;
import io.barnabas.storage.remote.UploadedLog;
import io.barnabas.storage.runtime.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The tiered storage of one broker: a {@link TierLeader} for each partition that it leads, and the reads of all. */
public final class TierManager implements RemoteLogs, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TierManager.class);
    /** Until the cluster has its folder, so that the first upload does not wait for three regular ticks. */
    private static final long FIRST_TICK_MS = 50;

    private final TierContext context;
    private final List<LogDirectory> directories;
    private final LeaderServices services;
    private final RemoteReader reader;
    private final RetentionRounds noting;
    private final StoreExpiryClock expiryClock;
    private final RetiredFolders retired;
    private final SweepRounds sweeps;
    private final List<StoreThreads> allThreads;
    private final ConcurrentMap<TopicPartition, TierLeader> leaders = new ConcurrentHashMap<>();
    private long tickMs = FIRST_TICK_MS;

    /** Creates no threads yet. */
    public TierManager(TierContext context, Threads threads, List<LogDirectory> directories, SavedPointers backups) {
        this.context = context;
        this.directories = directories;
        var config = context.config().get();
        var ticker = new StoreThreads(threads, "tier", 1);
        var checker = new StoreThreads(threads, "tier-check", 1);
        var copiers = new StoreThreads(threads, "tier-upload", config.copierThreads());
        var expirers = new StoreThreads(threads, "tier-expire", config.expirationThreads());
        var restarters = new StoreThreads(threads, "tier-restart", config.followerThreads());
        var readers = new StoreThreads(threads, "tier-read", config.readerThreads());
        var searchers = new StoreThreads(threads, "tier-search", config.readerThreads());
        var downloaders = new StoreThreads(threads, "tier-download", LogDownload.THREADS);
        var restorers = new StoreThreads(threads, "tier-restore", RestoreCopy.threads(config));
        var checkers = new StoreThreads(threads, "tier-verify", config.expirationThreads());
        var scrubber = new StoreThreads(threads, "tier-scrub", 1);
        // Only one, because a repair has a part in the heap.
        var repairers = new StoreThreads(threads, "tier-repair", 1);
        allThreads = List.of(
                ticker,
                checker,
                copiers,
                checkers,
                scrubber,
                repairers,
                expirers,
                restarters,
                downloaders,
                restorers,
                readers,
                searchers);
        var mark = new ClusterMark(context, checker);
        var retention =
                new RetentionNotes(context.store(), context.clock(), config.config(), context::registeredBrokers);
        services = new LeaderServices(
                ticker,
                copiers,
                checkers,
                scrubber,
                repairers,
                expirers,
                restarters,
                downloaders,
                restorers,
                new PointerCommits(context),
                mark,
                retention,
                new Throttle(context.clock()::nanoTime));
        reader = new RemoteReader(context, directories, readers, searchers);
        var guard = new DeletionGuard(context, mark, retention, expirers, backups);
        noting = new RetentionRounds(context, guard);
        expiryClock = new StoreExpiryClock(context.clock());
        retired = new RetiredFolders(context, guard);
        sweeps = new SweepRounds(context, guard);
    }

    /** Begins to check the store, and to upload. */
    public void start() {
        services.ticker().execute(() -> {
            try {
                reader.cache().deleteLeftovers();
            } catch (IOException e) {
                LOG.warn("Cannot delete the records that were downloaded before this start: {}", e.getMessage());
            }
            tick();
        });
    }

    private void tick() {
        try {
            services.mark().tick();
            noting.tick();
            expiryClock.look(services.retention().last());
            retired.tick();
            context.counts().forgetDeleted(context.image().get());
            reader.cache().tick();
            leaders.values().forEach(TierLeader::tick);
            sweeps.tick(leaders.values());
        } catch (RuntimeException | Error e) {
            LOG.error("Tiered storage failed unexpectedly, and goes on", e);
        }
        long regularMs = context.config().get().tickMs();
        tickMs = services.mark().layout().isPresent() ? regularMs : Math.min(regularMs, tickMs + FIRST_TICK_MS);
        context.timer().schedule(tickMs, () -> services.ticker().execute(this::tick));
    }

    public TierContext context() {
        return context;
    }

    public ClusterMark mark() {
        return services.mark();
    }

    public RetentionNotes retention() {
        return services.retention();
    }

    public StoreExpiryClock expiryClock() {
        return expiryClock;
    }

    /** Empty if the cluster has no complete backup. */
    public OptionalLong newestBackupMs() {
        return context.image().get().tiers().newestBackup().stream()
                .mapToLong(NewestBackup::completeTimeMs)
                .filter(timeMs -> timeMs != NewestBackup.NEVER)
                .findAny();
    }

    /** Asks the file systems. */
    public TierCapacity capacity() {
        return TierCapacity.measure(context, mark(), directories);
    }

    public PartCache cache() {
        return reader.cache();
    }

    public Collection<TierLeader> leaders() {
        return leaders.values();
    }

    /** Empty unless this broker is the elected leader of this tiered partition. */
    public Optional<TierLeader> leader(TopicPartition partition) {
        return Optional.ofNullable(leaders.get(partition));
    }

    @Override
    public void follow(TieredReplica replica) {
        var name = replica.partition().name();
        var leader = leaders.get(name);
        if (leader != null && leader.isCurrent()) {
            leader.follow();
            return;
        }
        if (leader != null) {
            leaders.remove(name);
            leader.close();
        }
        if (replica.ordered().local() && replica.partition().tier() == replica) {
            var next = new TierLeader(context, services, replica);
            leaders.put(name, next);
            next.soon();
        }
    }

    @Override
    public void raiseLogStart(TieredReplica replica, long offset) {
        leader(replica.partition().name()).ifPresent(leader -> leader.raiseLogStart(offset));
    }

    @Override
    public boolean skipsUploaded() {
        return context.config().get().skipsUploaded();
    }

    @Override
    public CompletionStage<Void> restartFollower(TieredReplica replica, BooleanSupplier isWanted) {
        var threads = services.restarters();
        return threads.inTurn(() -> new LogRestart(context, replica, services, isWanted).ofFollower())
                .whenComplete((nothing, thrown) -> {
                    var failure = isWanted.getAsBoolean() ? thrown : null;
                    context.problems().note(StoreWork.FOLLOW, replica.partition(), failure);
                    context.counts().add(TierCount.RESTART_REQUESTS, replica, 1);
                    context.counts().addIfFailed(TierCount.RESTART_ERRORS, replica, failure);
                });
    }

    @Override
    public UploadedLog uploaded(TierPointer pointer) {
        return context.uploaded(pointer);
    }

    @Override
    public <T> CompletionStage<T> call(Callable<T> task) {
        return services.downloaders().call(task);
    }

    @Override
    public long afterGap(TieredReplica replica, long offset) {
        return reader.afterGap(replica, offset);
    }

    @Override
    public ReadResult read(
            TieredReplica replica,
            LogView view,
            long offset,
            int maxBytes,
            ReadIsolation isolation,
            boolean atLeastOneBatch)
            throws IOException {
        return reader.read(replica, view, offset, maxBytes, isolation, atLeastOneBatch);
    }

    @Override
    public CompletionStage<Void> whenReadable(TieredReplica replica, long offset) {
        return reader.whenReadable(replica, offset);
    }

    @Override
    public CompletionStage<TimestampOffset> firstRecord(
            TieredReplica replica, long timestampMs, long endOffset, long timeoutMs) {
        return reader.firstRecord(replica, timestampMs, endOffset, timeoutMs);
    }

    @Override
    public CompletionStage<Long> timestampAt(TieredReplica replica, long offset) {
        return reader.timestampAt(replica, offset);
    }

    /** An upload that is under way is given up. The next leader repeats it. */
    @Override
    public void close() {
        allThreads.forEach(StoreThreads::stop);
        leaders.values().forEach(TierLeader::close);
        context.store().close();
        for (var threads : allThreads) {
            threads.close();
        }
    }
}
