package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.EnumOutter.ErrorType;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import io.barnabas.metadata.quorum.MetadataDamage.Kind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the current term and the node that this node voted for in it; a node that lost its vote could vote twice. The
 * file {@code vote} holds "BARNVOT1", the CRC-32C of the rest (int32), the term (int64) and the name of the node voted
 * for (UTF-8, may be empty). It is replaced atomically, and then {@code vote-copy} is, because no other node could
 * tell what a damaged file had. JRaft calls this under its own lock; the term and the vote may be read on any thread.
 */
final class VoteFile implements RaftMetaStorage {
    static final String NAME = "vote";
    static final String COPY = "vote-copy";

    private static final Logger LOG = LoggerFactory.getLogger(VoteFile.class);
    private static final long MAGIC = 0x4241524e564f5431L;
    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;

    private final Path file;
    private final Path copy;
    private final MetadataSpace space;
    private volatile BooleanSupplier mayStand = () -> true;
    private boolean isFromCopy;
    private NodeImpl node;
    private volatile long term;
    private volatile PeerId votedFor = PeerId.emptyPeer();

    VoteFile(Path directory, MetadataSpace space) {
        this.file = directory.resolve(NAME);
        this.copy = directory.resolve(COPY);
        this.space = space;
    }

    long term() {
        return term;
    }

    private record Vote(long term, PeerId votedFor) {}

    /** JRaft counts its own vote only when it is stored, so this also stops a node that takes itself for the only voter. */
    void standsOnlyIf(BooleanSupplier condition) {
        mayStand = condition;
    }

    /**
     * Reads the file, or else its copy. Must be called before {@link #init}.
     *
     * @param isRequired whether this node is known to have had a term
     * @throws RaftLogCorruptException if neither is whole, unless the node is new
     */
    synchronized void load(boolean isRequired) throws IOException {
        var own = read(file);
        var vote = own.isPresent() ? own : read(copy);
        if (vote.isEmpty() && (isRequired || Files.exists(file) || Files.exists(copy))) {
            throw lost();
        }
        isFromCopy = own.isEmpty() && vote.isPresent();
        term = vote.map(Vote::term).orElse(0L);
        votedFor = vote.map(Vote::votedFor).orElse(PeerId.emptyPeer());
    }

    /** Refuses a copy that is older than the log, because an earlier release has run since it was written. */
    synchronized void requireTerm(long termOfLog) throws RaftLogCorruptException {
        if (isFromCopy && term < termOfLog) {
            throw lost();
        }
    }

    private RaftLogCorruptException lost() {
        return finding(file).withRemedy("Without it, this node could vote twice in one term.");
    }

    private static RaftLogCorruptException finding(Path path) {
        return Files.exists(path)
                ? new RaftLogCorruptException(path, Kind.CHANGED_BYTES, path + " is damaged.")
                : new RaftLogCorruptException(path, Kind.MISSING_FILE, path + " is missing.");
    }

    /** Writes each file again that differs from the vote. Returns the damage, if that was the reason. */
    synchronized Optional<RaftLogCorruptException> mend() throws IOException {
        Optional<RaftLogCorruptException> damage = Optional.empty();
        for (var path : term == 0 ? List.<Path>of() : List.of(file, copy)) {
            var stored = read(path);
            // After a crash or an earlier release, the copy may be older or missing.
            if (stored.isEmpty() && (path.equals(file) || Files.exists(path))) {
                damage = Optional.of(finding(path));
            }
            if (!stored.equals(Optional.of(new Vote(term, votedFor)))) {
                space.replace(path, encode());
            }
        }
        return damage;
    }

    /** Empty if the file is missing or damaged. */
    private static Optional<Vote> read(Path path) throws IOException {
        var content = ByteBuffer.wrap(DurableFiles.readIfAble(path));
        if (content.remaining() < HEADER_BYTES + Long.BYTES
                || content.getLong() != MAGIC
                || content.getInt() != crcOf(content)) {
            return Optional.empty();
        }
        var vote = new Vote(content.getLong(), new PeerId());
        var name = StandardCharsets.UTF_8.decode(content).toString();
        return name.isEmpty() || vote.votedFor().parse(name) ? Optional.of(vote) : Optional.empty();
    }

    private ByteBuffer encode() {
        var name = votedFor.isEmpty() ? new byte[0] : votedFor.toString().getBytes(StandardCharsets.UTF_8);
        var content = ByteBuffer.allocate(HEADER_BYTES + Long.BYTES + name.length);
        content.putLong(MAGIC).putInt(0).putLong(term).put(name);
        return content.putInt(Long.BYTES, crcOf(content.flip().slice(HEADER_BYTES, Long.BYTES + name.length)));
    }

    @Override
    public boolean init(RaftMetaStorageOptions options) {
        node = options.getNode();
        return true;
    }

    private synchronized boolean save(long newTerm, PeerId newVote) {
        term = newTerm;
        votedFor = newVote.copy();
        try {
            space.replace(file, encode());
            space.replace(copy, encode());
            return true;
        } catch (IOException e) {
            if (e instanceof MetadataDiskFullException) {
                LOG.error("Cannot write {}: {}", file, e.getMessage());
            } else {
                LOG.error("Cannot write {}", file, e);
            }
            node.onError(new RaftException(ErrorType.ERROR_TYPE_META, RaftError.EIO, "Cannot write %s: %s", file, e));
            return false;
        }
    }

    private static int crcOf(ByteBuffer bytes) {
        var crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }

    @Override
    public boolean setTerm(long newTerm) {
        return save(newTerm, votedFor);
    }

    @Override
    public long getTerm() {
        return term;
    }

    @Override
    public boolean setVotedFor(PeerId peer) {
        return save(term, peer);
    }

    @Override
    public PeerId getVotedFor() {
        return votedFor;
    }

    @Override
    public boolean setTermAndVotedFor(long newTerm, PeerId peer) {
        // JRaft passes a node here only when it votes for itself.
        if (!peer.isEmpty() && !mayStand.getAsBoolean()) {
            save(newTerm, PeerId.emptyPeer());
            return false;
        }
        return save(newTerm, peer);
    }

    @Override
    public void shutdown() {}
}
