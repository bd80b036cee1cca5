package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import io.barnabas.metadata.quorum.MetadataDamage.Kind;

/** Stores the Raft data of one node: log and vote in files of our own, snapshots in JRaft's directories. */
final class FileRaftStorage extends DefaultJRaftServiceFactory implements FileRaftLog.Watcher {
    static final String LOG_DIRECTORY = "log";
    static final String SNAPSHOT_DIRECTORY = "snapshot";

    private final Path directory;
    private final FileRaftLog log;
    private final LogEndFile end;
    private final VoteFile vote;
    private final CommittedFile committed;
    private final SnapshotFolders snapshots;
    private final Consumer<RaftLogCorruptException> onDamage;

    /** @param onDamage called if the running node needs a part of a file that is damaged; must not block */
    FileRaftStorage(
            Path directory, MetadataSpace space, long segmentBytes, Consumer<RaftLogCorruptException> onDamage) {
        this.directory = directory;
        this.onDamage = onDamage;
        this.log = new FileRaftLog(directory.resolve(LOG_DIRECTORY), space, segmentBytes, this);
        this.end = new LogEndFile(directory, space);
        this.vote = new VoteFile(directory, space);
        this.committed = new CommittedFile(directory, space);
        this.snapshots = new SnapshotFolders(directory.resolve(SNAPSHOT_DIRECTORY));
    }

    Path directory() {
        return directory;
    }

    FileRaftLog log() {
        return log;
    }

    VoteFile vote() {
        return vote;
    }

    CommittedFile committed() {
        return committed;
    }

    SnapshotFolders snapshots() {
        return snapshots;
    }

    /**
     * Opens the log, and checks that it and the snapshot have all that this node had forced to the disk. The log is
     * empty if the leader has sent a snapshot and nothing since.
     *
     * @return the last entry of the two, with index 0 if there is none
     * @throws RaftLogCorruptException if they do not; no file has been changed then
     */
    LogId openLog() throws IOException {
        var snapshot = snapshots.checkNewest();
        var forced = end.read();
        long committedIndex = committed.read();
        log.open(Math.max(committedIndex, forced.getIndex()));
        try {
            if (log.getFirstLogIndex() > snapshot.getIndex() + 1) {
                throw new RaftLogCorruptException(
                        directory,
                        Kind.MISSING_FILE,
                        "The metadata in " + directory + " lacks the entries " + (snapshot.getIndex() + 1) + " to "
                                + (log.getFirstLogIndex() - 1) + ": a snapshot or a file of the log is missing.");
            }
            long lastIndex = log.getLastLogIndex();
            var last = lastIndex > snapshot.getIndex() ? new LogId(lastIndex, log.storedTerm(lastIndex)) : snapshot;
            // An earlier release does not update the file when a later leader replaces entries.
            long expected = Math.max(committedIndex, last.getTerm() > forced.getTerm() ? 0 : forced.getIndex());
            if (last.getIndex() < expected) {
                var logDirectory = directory.resolve(LOG_DIRECTORY);
                throw new RaftLogCorruptException(
                        logDirectory,
                        Kind.CUT_SHORT,
                        "The metadata log in " + logDirectory + " ends with entry " + last.getIndex()
                                + ", but this node had stored entry " + expected + ": the end of the log is lost.");
            }
            end.lowerTo(last.getIndex());
            end.reached(last);
            return last;
        } catch (IOException | RuntimeException e) {
            log.shutdown();
            throw e;
        }
    }

    /** Precondition: JRaft has stopped. */
    void close() {
        log.shutdown();
        end.force();
    }

    @Override
    public void appended(LogId last) {
        end.reached(last);
    }

    @Override
    public void truncates(long lastIndexKept) throws IOException {
        end.lowerTo(lastIndexKept);
    }

    @Override
    public void damaged(RaftLogCorruptException damage) {
        onDamage.accept(damage);
    }

    @Override
    public LogStorage createLogStorage(String uri, RaftOptions raftOptions) {
        return log;
    }

    @Override
    public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions raftOptions) {
        return vote;
    }

    @Override
    public SnapshotStorage createSnapshotStorage(NodeOptions options) {
        return snapshots.storage(options.getRaftOptions(), onDamage);
    }
}
