package io.barnabas.broker.controlplane.quorum;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.QuorumVoter;

/**
 * The initial voters of a new quorum whose voters can be changed later. {@code kafka-storage.sh format} writes them to
 * a file with one line {@code id@host:port} for each. The file is empty if the node joins an existing quorum, and
 * missing if the node is the only initial voter. Once the node has metadata, the file is ignored.
 */
public final class InitialVoters {
    private static final String FILE = "voters";

    private InitialVoters() {}

    /** Writes the file; it is on the disk when this returns. */
    public static void write(BrokerConfig config, List<QuorumVoter> voters) throws IOException {
        folders(config).write(FILE, voters.stream().map(QuorumVoter::toString).toList());
    }

    /** This node as the only voter. Nobody needs its address yet. */
    public static QuorumVoter alone(BrokerConfig config) {
        return new QuorumVoter(config.nodeId(), "localhost", 0);
    }

    /** Reads the file; empty if there is none. */
    static Optional<List<QuorumVoter>> read(BrokerConfig config) throws IOException {
        return folders(config)
                .read(FILE)
                .map(lines -> lines.stream().map(QuorumVoter::parse).toList());
    }

    /** Whether this node was formatted to join an existing quorum. */
    static boolean isNone(BrokerConfig config) throws IOException {
        return read(config).filter(List::isEmpty).isPresent();
    }

    private static MetadataFolders folders(BrokerConfig config) {
        return new MetadataFolders(config.metadataLogDir());
    }
}
