package io.barnabas.broker.partition;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.dir.PartitionDirectory;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.move.MoveThreads;
import io.barnabas.storage.move.Swaps;
import io.barnabas.storage.store.LogMove;
import io.barnabas.storage.store.LogStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves replicas between the log directories of this broker. The worker of the partition starts, cancels and finishes a
 * move; {@link MoveThreads} copies the records. Any thread.
 */
public final class Moves implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Moves.class);

    private final LogStore logs;
    private final Partitions partitions;
    private final BiConsumer<TopicIdPartition, Uuid> located;
    private final MoveThreads threads;

    /**
     * @param threadCount {@code num.replica.alter.log.dirs.threads}
     * @param located reports a replica and the id of its log directory, if that has one. Called with the source
     *     directory when a move begins, and with the target directory when it ends
     */
    public Moves(LogStore logs, Partitions partitions, int threadCount, BiConsumer<TopicIdPartition, Uuid> located) {
        this.logs = logs;
        this.partitions = partitions;
        this.located = located;
        this.threads = new MoveThreads(logs, threadCount, this::swap, this::moved, logs.clock());
    }

    /** Sets {@code replica.alter.log.dirs.io.max.bytes.per.second}, which limits all moves together. */
    public void limit(long bytesPerSecond) {
        threads.limit(bytesPerSecond);
    }

    /** Resumes the moves that a restart interrupted. Call it once. Precondition: the replicas are online. */
    public void resume() {
        logs.moves().forEach(threads::add);
    }

    /**
     * Starts to move a replica to a log directory. If it is already moving to another one, that move is cancelled. If
     * the replica is already in the directory, it stays there.
     *
     * @param path absolute, as {@code log.dirs} has it
     * @return NONE once the move has begun; INVALID_REPLICA_ASSIGNMENT if the directory is cordoned, wherever the
     *     replica is; NOT_LEADER_OR_FOLLOWER if this broker has no such replica. If the broker gets the replica before
     *     it restarts, it creates the replica in this directory
     */
    public CompletionStage<ErrorCode> order(TopicPartition name, String path) {
        if (!PartitionDirectory.mayMove(name)) {
            return CompletableFuture.completedFuture(ErrorCode.INVALID_TOPIC_EXCEPTION);
        }
        var target = directory(path);
        if (target.isEmpty()) {
            return CompletableFuture.completedFuture(ErrorCode.LOG_DIR_NOT_FOUND);
        }
        var answer = new CompletableFuture<ErrorCode>();
        partitions.ownerOf(name).execute(() -> {
            try {
                answer.complete(begin(name, target.get()));
            } catch (StorageException e) {
                LOG.warn("{} cannot move to {}: {}", name, target.get(), e.getMessage());
                answer.complete(ErrorCode.KAFKA_STORAGE_ERROR);
            } catch (RuntimeException | Error e) {
                answer.completeExceptionally(e);
            }
        });
        return answer;
    }

    private Optional<LogDirectory> directory(String path) {
        return logs.directories().stream()
                .filter(directory ->
                        directory.path().toAbsolutePath().toString().equals(path))
                .findFirst();
    }

    private ErrorCode begin(TopicPartition name, LogDirectory target) throws StorageException {
        target.ensureOnline();
        if (target.isCordoned()) {
            LOG.warn("{} cannot move to {}: it is cordoned (cordoned.log.dirs)", name, target);
            return ErrorCode.INVALID_REPLICA_ASSIGNMENT;
        }
        if (partitions.isOffline(name)) {
            return ErrorCode.KAFKA_STORAGE_ERROR;
        }
        var partition = partitions.find(name);
        if (partition == null) {
            if (!logs.prefer(name, target)) {
                LOG.warn(
                        "If {} is created later, it may not be in {} as requested, because the broker remembers too"
                                + " many such requests already",
                        name,
                        target);
            }
            return ErrorCode.NOT_LEADER_OR_FOLLOWER;
        }
        var going = logs.moveOf(name).orElse(null);
        if (going != null && going.target() == target) {
            return ErrorCode.NONE;
        }
        logs.dropFuture(name);
        var log = partition.log();
        if (log.directory() == target) {
            return ErrorCode.NONE;
        }
        if (!logs.offline().isEmpty()) {
            // One of the offline directories may already hold a copy.
            LOG.warn("{} cannot move to {} while log directories are offline: {}", name, target, logs.offline());
            return ErrorCode.KAFKA_STORAGE_ERROR;
        }
        LOG.info("Moving {} from {} to {}", name, log.directory(), target);
        reportDirectory(partition.id(), log.directory());
        threads.add(logs.move(log, target));
        return ErrorCode.NONE;
    }

    private void swap(LogMove move, Swaps.Answer answer) {
        partitions.ownerOf(move.partition()).execute(() -> {
            var partition = partitions.find(move.partition());
            if (partition == null) {
                answer.swapped(false);
            } else {
                partition.swapping().swapAtEnd(move, answer);
            }
        });
    }

    private void moved(LogMove move) {
        var name = move.partition();
        reportDirectory(new TopicIdPartition(move.source().topicId(), name.topic(), name.partition()), move.target());
    }

    private void reportDirectory(TopicIdPartition partition, LogDirectory directory) {
        directory.id().ifPresent(id -> located.accept(partition, id));
    }

    @Override
    public void close() {
        threads.close();
    }
}
