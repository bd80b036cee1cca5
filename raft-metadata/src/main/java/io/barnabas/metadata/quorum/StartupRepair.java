package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

import com.alipay.sofa.jraft.entity.LogId;
import io.barnabas.metadata.quorum.MetadataDamage.Kind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a voter's files at its start. If they are damaged, it sets them aside, and the voter copies the metadata from a
 * leader ({@link NewVoter}). It stops the voter instead if that has nobody to copy from, or has lost its vote.
 */
record StartupRepair(
        Path directory, MetadataSpace space, FileRaftStorage storage, NewVoter self, DamageHistory history) {
    /** This empty file says that the quorum has other voters, which damaged files could not tell. */
    static final String OTHER_VOTERS = "other-voters";

    private static final Logger LOG = LoggerFactory.getLogger(StartupRepair.class);

    /** Whether the node of a directory has been in a quorum with others, even if its log and snapshot are gone. */
    static boolean hasOtherVoters(Path directory) throws IOException {
        return Files.exists(directory.resolve(OTHER_VOTERS)) || NewVoter.isRepairingIn(directory);
    }

    boolean hasNotedOthers() {
        return Files.exists(directory.resolve(OTHER_VOTERS));
    }

    /** A failure is only logged, because without the file a damaged node asks the operator. */
    void noteVoters(boolean hasOthers) {
        var file = directory.resolve(OTHER_VOTERS);
        try {
            if (hasOthers && Files.notExists(file)) {
                space.replace(file, ByteBuffer.allocate(0));
            } else if (!hasOthers && !self.isRepairing() && Files.deleteIfExists(file)) {
                DurableFiles.force(space, directory);
            }
        } catch (IOException e) {
            LOG.warn("Cannot change {}: {}", file, e.toString());
        }
    }

    /**
     * @param mayHaveOthers false if the configuration allows no other voter
     * @throws RaftLogCorruptException with the remedy, if the node must not start
     */
    void openFiles(boolean mayHaveOthers) throws IOException {
        history.load();
        if (self.isRepairing() && !mayHaveOthers) {
            throw new IOException("The metadata in " + directory + " was damaged, and this node has not copied it from"
                    + " other voters yet. Start it in their cluster, or see \"The metadata is damaged\" in"
                    + " docs/guides/recover.md.");
        }
        boolean hasVote = false;
        try {
            boolean hasRun = FileRaftLog.existsIn(directory.resolve(FileRaftStorage.LOG_DIRECTORY))
                    || (hasOtherVoters(directory) && !self.isCatchingUp());
            storage.vote().load(hasRun);
            hasVote = true;
            var last = openLog();
            if (last.getIndex() == 0 && hasOtherVoters(directory) && !self.isCatchingUp()) {
                throw new RaftLogCorruptException(
                        directory, Kind.MISSING_FILE, "The metadata log in " + directory + " is missing.");
            }
            hasVote = false;
            storage.vote().requireTerm(last.getTerm());
        } catch (RaftLogCorruptException damage) {
            storage.log().shutdown();
            if (!mayHaveOthers || !(self.isRepairing() || (hasVote && hasOtherVoters(directory)))) {
                throw damage.withRemedy(remedy(mayHaveOthers));
            }
            setAside(damage, hasVote);
            storage.vote().load(false);
            storage.openLog();
        }
        storage.vote().mend().ifPresent(history::addMended);
        if (self.isRepairing()) {
            LOG.warn("This node copies the metadata from the active controller, and does not vote until then. If no"
                    + " controller becomes active although all run, see \"The metadata is damaged\" in"
                    + " docs/guides/recover.md");
        }
    }

    /** A read error may pass, and may hit all nodes at once. So only the operator has the files set aside for it. */
    private LogId openLog() throws IOException {
        try {
            return storage.openLog();
        } catch (IOException e) {
            if (!DurableFiles.isBadSector(e)) {
                throw e;
            }
            var damage = RaftLogCorruptException.ofBadSector(directory, e);
            throw self.isRepairing()
                    ? damage
                    : new IOException(damage.getMessage() + " If that lasts: " + remedy(true), e);
        }
    }

    /** The mark comes first, so that no crash leaves a voter with a part of its files. */
    private void setAside(RaftLogCorruptException damage, boolean hasVote) throws IOException {
        self.beginRepair();
        noteVoters(true);
        var aside = history.add(damage);
        var names = new ArrayList<>(List.of(
                FileRaftStorage.LOG_DIRECTORY,
                FileRaftStorage.SNAPSHOT_DIRECTORY,
                CommittedFile.NAME,
                LogEndFile.NAME));
        if (!hasVote) {
            names.addAll(List.of(VoteFile.NAME, VoteFile.COPY));
        }
        for (var name : names) {
            if (Files.exists(directory.resolve(name))) {
                Files.move(directory.resolve(name), aside.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            }
        }
        DurableFiles.force(space, aside);
        var snapshots = directory.resolve(FileRaftStorage.SNAPSHOT_DIRECTORY);
        DurableFiles.makeDirectory(space, snapshots);
        OwnerOnly.restrict(snapshots);
        LOG.error(
                "{} This node has moved its metadata to {}, and keeps its partitions. Its disk may be failing",
                damage.getMessage(),
                aside);
    }

    private String remedy(boolean mayHaveOthers) throws IOException {
        var mark = directory.toAbsolutePath().resolve(NewVoter.NAME).toString();
        var command = "run `echo damaged > '" + mark.replace("'", "'\\''") + "'`, and start this node again. It then"
                + " keeps its partitions, and copies the metadata from them.";
        var alone = "no other node has the metadata: follow \"Restore the metadata\" in docs/guides/recover.md, which"
                + " keeps the records.";
        if (!mayHaveOthers) {
            return "This node is the only voter, so " + alone;
        }
        return hasOtherVoters(directory)
                ? "When the other voters run, " + command
                : "If this node is the only voter, " + alone + " If there are other voters, " + command;
    }
}
