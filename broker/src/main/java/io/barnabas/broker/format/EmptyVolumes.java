package io.barnabas.broker.format;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.ConfigException;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.checkpoint.MetaProperties;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Formats the volumes of a new container, as the image apache/kafka does on every kind of node. The broker does this
 * itself, because a second JVM would double the time of a start. {@link DirectoryIdentity#ensure} runs afterwards, and
 * explains whatever this class has left alone.
 */
public final class EmptyVolumes {
    private static final Logger LOG = LoggerFactory.getLogger(EmptyVolumes.class);

    private EmptyVolumes() {}

    /**
     * Formats the directories of a node that has no data yet. If one directory has data, an empty one may be a volume
     * that was not mounted, so nothing is formatted.
     *
     * @param defaultClusterId for a node without {@code cluster.id} and without a formatted directory
     * @throws ConfigException if the node needs more than a cluster id, or a directory cannot be written
     */
    public static void format(BrokerConfig config, String defaultClusterId) {
        var clusterId = config.text("cluster.id").filter(id -> !id.isBlank()).orElse(defaultClusterId);
        var empty = new ArrayList<Path>();
        try {
            for (var dir : DataOwner.directories(config)) {
                if (LogDirContents.somethingOfACluster(dir).isPresent()) {
                    return;
                }
                if (Files.exists(dir.resolve(MetaProperties.FILE))) {
                    clusterId = DirectoryIdentity.clusterId(DirectoryIdentity.read(dir));
                } else {
                    empty.add(dir);
                }
            }
        } catch (IOException e) {
            LOG.debug("Nothing is formatted. The error is reported when the directory is opened", e);
            return;
        }
        if (!empty.isEmpty()) {
            requireKnownVoters(config);
            format(config, empty, clusterId);
        }
    }

    /** Controllers that each began a quorum of their own would split the cluster. */
    private static void requireKnownVoters(BrokerConfig config) {
        if (config.isController() && config.quorumVoters().isEmpty() && !config.isSingleVoter()) {
            throw new ConfigException("This controller has an empty volume, and does not know who votes in a new"
                    + " cluster. Set KAFKA_CONTROLLER_QUORUM_VOTERS, as for the image apache/kafka. For a dynamic"
                    + " quorum, first run `kafka-storage.sh format` on the volume, with --standalone,"
                    + " --initial-controllers or --no-initial-controllers.");
        }
    }

    private static void format(BrokerConfig config, List<Path> dirs, String clusterId) {
        for (var dir : dirs) {
            try {
                DirectoryIdentity.format(dir, clusterId, config.nodeId(), Uuid.random());
                LOG.info("Formatted the empty directory {} for node {} of cluster {}", dir, config.nodeId(), clusterId);
            } catch (IOException e) {
                // A single node can start without one of its directories.
                if (!config.isSingleVoter()) {
                    throw new ConfigException(DirectoryIdentity.unusable(dir, "written", e));
                }
            }
        }
    }
}
