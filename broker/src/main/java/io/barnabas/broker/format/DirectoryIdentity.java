package io.barnabas.broker.format;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.ConfigException;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.checkpoint.MetaProperties;
import io.barnabas.storage.file.Disk;
import io.barnabas.storage.file.FileFailure;
import io.barnabas.storage.file.RealDisk;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks which node and cluster the log directories belong to, and formats new ones. Used once at start, before the log
 * store opens them.
 */
public final class DirectoryIdentity {

    private static final Logger LOG = LoggerFactory.getLogger(DirectoryIdentity.class);
    private static final Disk DISK = new RealDisk();

    private DirectoryIdentity() {}

    /**
     * Returns the cluster id that all log directories agree on. A new cluster gets the configured {@code cluster.id} or
     * a random id. If this node is the only voter of its quorum, it formats the directories that are not formatted yet.
     * It refuses to format a directory that holds partitions or cluster metadata: such a directory has lost its {@code
     * meta.properties}, and its data may belong to another cluster. Directories that cannot be read or written are
     * skipped, as long as another log directory and the one with the cluster metadata work. The log store then starts
     * without them.
     *
     * @throws ConfigException with one sentence, if a directory belongs to another node or cluster, if it is
     *     unformatted and may not be formatted here, or if the directory with the cluster metadata or all log
     *     directories cannot be used
     */
    public static String ensure(BrokerConfig config) {
        var dirs = new LinkedHashSet<Path>();
        dirs.add(config.metadataLogDir());
        dirs.addAll(config.logDirs());
        String clusterId = null;
        var empty = new LinkedHashSet<Path>();
        var unusable = new LinkedHashMap<Path, String>();
        for (var dir : dirs) {
            var file = dir.resolve(MetaProperties.FILE);
            if (!Files.exists(file)) {
                empty.add(dir);
                continue;
            }
            try {
                var known = read(dir);
                check(file, "node.id", Integer.toString(config.nodeId()), nodeId(known));
                if (clusterId != null) {
                    check(file, "cluster.id", clusterId, clusterId(known));
                }
                clusterId = clusterId(known);
            } catch (IOException e) {
                unusable.put(dir, unusable(file, e));
            }
        }
        if (!empty.isEmpty() && !config.isSingleVoter()) {
            throw new ConfigException(noIdentity(empty.iterator().next())
                    + (clusterId == null
                            ? ". Run `kafka-storage.sh format -t CLUSTER_ID -c FILE`, with the cluster.id in"
                                    + " `meta.properties` of the other nodes"
                            : ". Run `kafka-storage.sh format --ignore-formatted -t " + clusterId + " -c FILE`"));
        }
        for (var dir : List.copyOf(empty)) {
            try {
                refuseIfInUse(dir, clusterId);
            } catch (IOException e) {
                empty.remove(dir);
                unusable.put(dir, unusable(dir, "read", e));
            }
        }
        refuseIfTooFew(config, unusable);
        var wanted = config.text("cluster.id").filter(id -> !id.isBlank());
        if (clusterId == null) {
            clusterId = wanted.orElseGet(() -> Uuid.random().toString());
        } else if (wanted.isPresent() && !wanted.get().equals(clusterId)) {
            LOG.warn(
                    "cluster.id={} is ignored: the log directories belong to the cluster {}. The key only names a new cluster.",
                    wanted.get(),
                    clusterId);
        }
        for (var dir : empty) {
            try {
                format(dir, clusterId, config.nodeId(), Uuid.random());
            } catch (IOException e) {
                unusable.put(dir, unusable(dir, "written", e));
                refuseIfTooFew(config, unusable);
                continue;
            }
            LOG.info(
                    "Log directory {} is new and was formatted with node.id {} and cluster.id {}",
                    dir,
                    config.nodeId(),
                    clusterId);
        }
        return clusterId;
    }

    private static void refuseIfTooFew(BrokerConfig config, Map<Path, String> unusable) {
        var ofMetadata = unusable.get(config.metadataLogDir());
        if (ofMetadata != null) {
            throw new ConfigException(ofMetadata);
        }
        if (!unusable.isEmpty() && unusable.keySet().containsAll(config.logDirs())) {
            throw new ConfigException(unusable.values().iterator().next());
        }
    }

    private static String noIdentity(Path dir) {
        return "No `meta.properties` found in " + dir + " (have you run `kafka-storage.sh` to format the directory?)";
    }

    private static void refuseIfInUse(Path dir, String clusterId) throws IOException {
        LogDirContents.somethingOfACluster(dir).ifPresent(name -> {
            throw new ConfigException(noIdentity(dir) + ", but it has " + name
                    + ". Restore the file, or write a new one with `kafka-storage.sh format --ignore-formatted "
                    + "--cluster-id " + (clusterId == null ? "<the id the cluster had>" : clusterId)
                    + "`, or move the directories of the partitions away.");
        });
    }

    /**
     * The ids of the log directories that work, in their order. A directory without an id gets one. Precondition:
     * {@link #ensure} has returned.
     */
    public static List<Uuid> directoryIds(BrokerConfig config) {
        ConfigException firstFailure = null;
        var ids = new ArrayList<Uuid>();
        for (var dir : config.logDirs()) {
            try {
                var known = read(dir);
                if (known.directoryId().isEmpty()) {
                    MetaProperties.of(clusterId(known), config.nodeId(), Uuid.random())
                            .refusedByKafka(known.refusedByKafka())
                            .write(DISK, dir);
                    known = read(dir);
                }
                ids.add(known.directoryId().orElseThrow());
            } catch (IOException e) {
                var failure = new ConfigException(unusable(dir.resolve(MetaProperties.FILE), e));
                firstFailure = firstFailure == null ? failure : firstFailure;
            }
        }
        if (ids.isEmpty()) {
            throw firstFailure;
        }
        return ids;
    }

    /** The id of the directory with the metadata log. Precondition: {@link #ensure} has returned. */
    public static Uuid metadataDirectoryId(BrokerConfig config) throws IOException {
        return read(config.metadataLogDir()).directoryId().orElse(Uuid.ZERO);
    }

    /**
     * The error message for a {@code meta.properties} that cannot be used. If its content is wrong, the exception names
     * the file.
     */
    public static String unusable(Path file, IOException e) {
        return e instanceof FileSystemException
                ? unusable(file.getParent(), "read", e)
                : FileFailure.explain(e, file.getParent()) + ". Restore the file, or correct log.dirs.";
    }

    /** @param what "read" or "written": the directory cannot be read or cannot be written */
    public static String unusable(Path dir, String what, IOException e) {
        return "Log directory " + dir + " cannot be " + what + ". " + FileFailure.explain(e, dir) + ".";
    }

    /** @throws IOException if the directory has no readable meta.properties that names a cluster and a node */
    public static MetaProperties read(Path dir) throws IOException {
        var file = dir.resolve(MetaProperties.FILE);
        var known = MetaProperties.read(DISK, dir).orElseThrow(() -> new IOException(file + " does not exist"));
        if (known.clusterId().filter(id -> !id.isBlank()).isEmpty()
                || known.nodeId().isEmpty()) {
            throw new IOException(file + " has no cluster.id or no node.id");
        }
        return known;
    }

    /** Marks a directory as this node's, and creates it if necessary; durable when this returns. */
    public static void format(Path dir, String clusterId, int nodeId, Uuid directoryId) throws IOException {
        DISK.createDurably(dir);
        MetaProperties.of(clusterId, nodeId, directoryId).write(DISK, dir);
    }

    /**
     * Makes Apache Kafka refuse to start on a directory. The change is atomic, and durable when this returns.
     *
     * @throws IOException like {@link #read}, or if the directory cannot be written
     */
    public static void lockOutKafka(Path dir) throws IOException {
        refusedByKafka(dir, true);
    }

    /** Reverts {@link #lockOutKafka}. */
    public static void letInKafka(Path dir) throws IOException {
        refusedByKafka(dir, false);
    }

    private static void refusedByKafka(Path dir, boolean refused) throws IOException {
        var known = read(dir);
        if (known.refusedByKafka() != refused) {
            known.refusedByKafka(refused).write(DISK, dir);
        }
    }

    /** The cluster id in a result of {@link #read}. */
    public static String clusterId(MetaProperties known) {
        return known.clusterId().orElseThrow();
    }

    /** The node id in a result of {@link #read}. */
    public static String nodeId(MetaProperties known) {
        return Integer.toString(known.nodeId().orElseThrow());
    }

    private static void check(Path file, String what, String expected, String read) {
        if (!expected.equals(read)) {
            throw new ConfigException(
                    "Invalid " + what + " in: " + file + ". Expected " + expected + ", but read " + read);
        }
    }
}
