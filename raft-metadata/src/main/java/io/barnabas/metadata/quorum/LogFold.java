package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes committed batches from JRaft to the listener. If the listener fails, no more batches are passed. Called on
 * JRaft's apply thread, except for {@link #close} and {@link #onError}.
 */
final class LogFold implements StateMachine {
    private static final Logger LOG = LoggerFactory.getLogger(LogFold.class);

    private final QuorumListener listener;
    private final MetadataSpace space;
    private final SnapshotSchedule schedule;
    private final CompletableFuture<Long> leadership = new CompletableFuture<>();
    /**
     * Guards calls of the listener. The listener must not be called after {@link #close} has returned or onFatal has
     * been called.
     */
    private final Object calls = new Object();

    private final Runnable onNewVoters;
    private final Runnable onBatches;
    private final Runnable onStepDown;
    /** The last entry that the listener has, from a batch or a snapshot. Guarded by {@link #calls}. */
    private long passedIndex;

    private volatile long committedIndex;
    private volatile long leadingTerm = -1;
    private volatile List<Integer> voters = List.of();
    private volatile OptionalLong applyingSinceNanos = OptionalLong.empty();
    private boolean ended;
    private volatile Throwable failure;
    /** Says more than the error that JRaft reports for it; null if there is none. */
    private volatile RaftLogCorruptException damage;

    private volatile long snapshotBytes;
    private volatile long snapshotNanos = System.nanoTime();

    /**
     * @param onNewVoters called on the apply thread after a change of the voters was committed
     * @param onBatches called on the apply thread after batches were committed
     * @param onStepDown called on the apply thread when this node no longer leads
     */
    LogFold(
            QuorumListener listener,
            MetadataSpace space,
            SnapshotSchedule schedule,
            Runnable onNewVoters,
            Runnable onBatches,
            Runnable onStepDown) {
        this.onStepDown = onStepDown;
        this.onBatches = onBatches;
        this.listener = listener;
        this.space = space;
        this.schedule = schedule;
        this.onNewVoters = onNewVoters;
    }

    /** One call of the listener. */
    private interface Call {
        void make() throws IOException;
    }

    /** A proposed batch. Its stage completes when the batch has been applied on this node. */
    static final class Proposal implements Closure {
        private final CompletableFuture<Long> stage;
        private long index;

        Proposal(CompletableFuture<Long> stage) {
            this.stage = stage;
        }

        @Override
        public void run(Status status) {
            if (status.isOk()) {
                stage.complete(index);
            } else {
                stage.completeExceptionally(new IOException("The batch was not committed: " + status.getErrorMsg()));
            }
        }
    }

    /** Completes when this node leads for the first time and the listener has been called. The result is the term. */
    CompletableFuture<Long> leadership() {
        return leadership;
    }

    /** The index of the last committed batch; 0 if none was committed since the start. */
    long committedIndex() {
        return committedIndex;
    }

    /** The last term in which this node led and had applied everything that was committed before; -1 if none. */
    long leadingTerm() {
        return leadingTerm;
    }

    long snapshotBytes() {
        return snapshotBytes;
    }

    long snapshotAgeMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - snapshotNanos);
    }

    /** See {@link Quorum#applyingMs}. */
    long applyingMs() {
        var since = applyingSinceNanos;
        return since.isEmpty() ? 0 : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since.getAsLong());
    }

    /** The voters, in ascending order. */
    List<Integer> voters() {
        return voters;
    }

    /** The reason why this node cannot follow the log; null if it can. */
    Throwable failure() {
        return failure;
    }

    /** The listener is not called after this has returned. */
    void close() {
        synchronized (calls) {
            ended = true;
        }
    }

    private boolean callListener(Call call) {
        synchronized (calls) {
            if (ended) {
                return failure == null;
            }
            try {
                call.make();
                return true;
            } catch (IOException | RuntimeException | Error e) {
                fail(e);
                return false;
            }
        }
    }

    /** Any thread may call this, also with a lock that the listener is waiting for. */
    void failSoon(RaftLogCorruptException cause) {
        damage = cause;
        var thread = new Thread(() -> fail(cause), "metadata-fatal");
        thread.setDaemon(true);
        thread.start();
    }

    /** Calls onFatal on a separate thread, because the listener may end the process, which closes the quorum. */
    private void fail(Throwable cause) {
        synchronized (calls) {
            if (failure != null) {
                return;
            }
            failure = cause;
            leadership.completeExceptionally(cause);
            if (!ended) {
                ended = true;
                var thread = new Thread(() -> listener.onFatal(cause), "metadata-fatal");
                thread.setDaemon(true);
                thread.start();
            }
        }
    }

    /**
     * Passes a committed batch to the listener, unless the listener has it already. JRaft passes all batches after the
     * snapshot; before a leader is known, the start may pass those that this node knows to be committed.
     *
     * @return false if the listener has failed
     */
    boolean pass(long index, long term, byte[] batch) {
        return callListener(() -> {
            if (index > passedIndex) {
                listener.onCommitted(index, term, batch);
                passedIndex = index;
            }
        });
    }

    @Override
    public void onApply(com.alipay.sofa.jraft.Iterator entries) {
        applyingSinceNanos = OptionalLong.of(System.nanoTime());
        long bytes = 0;
        while (entries.hasNext()) {
            var data = entries.getData().duplicate();
            var batch = new byte[data.remaining()];
            data.get(batch);
            long index = entries.getIndex();
            long term = entries.getTerm();
            if (!pass(index, term, batch)) {
                throw new IllegalStateException("entry " + index + " could not be applied", failure);
            }
            committedIndex = index;
            if (entries.done() instanceof Proposal proposal) {
                proposal.index = index;
                proposal.run(Status.OK());
            }
            bytes += batch.length;
            entries.next();
        }
        applyingSinceNanos = OptionalLong.empty();
        schedule.applied(bytes);
        onBatches.run();
    }

    @Override
    public void onLeaderStart(long term) {
        if (callListener(() -> listener.onLeaderStart(term))) {
            leadingTerm = term;
            leadership.complete(term);
        }
    }

    @Override
    public void onLeaderStop(Status status) {
        callListener(listener::onLeaderStop);
        onStepDown.run();
    }

    @Override
    public void onStartFollowing(LeaderChangeContext context) {
        callListener(() -> listener.onFollowing(NodeNames.idOf(context.getLeaderId()), context.getTerm()));
    }

    @Override
    public void onStopFollowing(LeaderChangeContext context) {
        callListener(() -> listener.onFollowing(NodeNames.NOBODY, context.getTerm()));
    }

    @Override
    public void onConfigurationCommitted(Configuration configuration) {
        var committed = NodeNames.idsOf(configuration.getPeers());
        boolean areNew = !committed.equals(voters);
        callListener(() -> voters(committed));
        if (areNew) {
            onNewVoters.run();
        }
    }

    private void voters(List<Integer> newVoters) {
        if (!newVoters.equals(voters)) {
            voters = newVoters;
            listener.onVoters(newVoters);
        }
    }

    /** Passes the voters to the listener at the start, unless other voters have been committed meanwhile. */
    void beginWith(List<Integer> firstVoters) {
        callListener(() -> {
            if (voters.isEmpty()) {
                voters(firstVoters);
            }
        });
    }

    /** Asks the listener for its state on the apply thread. Another thread encodes and writes it. */
    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        schedule.restart();
        var pieces = new AtomicReference<Iterator<byte[]>>();
        if (!callListener(() -> pieces.set(listener.saveSnapshot())) || pieces.get() == null) {
            done.run(new Status(RaftError.ESTATEMACHINE, "there is nothing to save"));
            return;
        }
        var thread = new Thread(() -> write(writer, pieces.get(), done), "metadata-snapshot");
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * Writes the snapshot. If the disk is full, the node continues as long as it can write the log. The next snapshot
     * may succeed.
     */
    private void write(SnapshotWriter writer, Iterator<byte[]> pieces, Closure done) {
        try {
            var file = Path.of(writer.getPath(), SnapshotFile.NAME);
            SnapshotFile.write(space, file, pieces);
            boolean added = writer.addFile(SnapshotFile.NAME);
            if (added) {
                snapshotBytes = Files.size(file);
                snapshotNanos = System.nanoTime();
            }
            done.run(added ? Status.OK() : new Status(RaftError.EAGAIN, "the snapshot's file was refused"));
        } catch (IOException | RuntimeException e) {
            LOG.warn("A snapshot of the metadata cannot be written to {}: {}", writer.getPath(), e.toString());
            LOG.debug("The snapshot failed because of this exception", e);
            done.run(new Status(RaftError.EAGAIN, "the snapshot cannot be written: %s", e));
        }
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        return callListener(() -> {
            var file = Path.of(reader.getPath(), SnapshotFile.NAME);
            // JRaft has created the file if the snapshot came from the leader.
            OwnerOnly.restrict(file);
            listener.loadSnapshot(SnapshotFile.read(file).iterator());
            passedIndex = reader.load().getLastIncludedIndex();
            schedule.restart();
        });
    }

    @Override
    public void onError(RaftException e) {
        fail(damage == null ? e : damage);
    }

    @Override
    public void onShutdown() {}
}
