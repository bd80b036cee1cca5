package io.barnabas.broker.migration;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.format.DirectoryIdentity;
import io.barnabas.broker.format.Release;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.DirectoryIds;
import io.barnabas.metadata.image.FeaturesImage;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.dir.LogDirectoryException;
import io.barnabas.storage.recovery.OldFormat;
import io.barnabas.storage.segment.SegmentNames;

/**
 * Finds the reasons why the data of an Apache Kafka node cannot be taken over. Each sentence says what to do about it.
 */
final class AdoptionObstacles {
    private static final String ONLY_SINGLE_NODES =
            " Only a cluster of one node can be taken over, whose process.roles are broker,controller. To move a larger"
                    + " one, start a new cluster and copy the topics with \"barnabas mirror\" (docs/guides/migrate.md).";

    private final BrokerConfig config;
    private final StoppedNode node;
    private final KafkaMetadata metadata;
    private final MetadataImage image;
    private final List<String> found = new ArrayList<>();

    private AdoptionObstacles(BrokerConfig config, StoppedNode node, KafkaMetadata metadata) {
        this.config = config;
        this.node = node;
        this.metadata = metadata;
        this.image = metadata.image();
    }

    static List<String> find(BrokerConfig config, StoppedNode node, KafkaMetadata metadata) throws IOException {
        var obstacles = new AdoptionObstacles(config, node, metadata);
        obstacles.checkCluster();
        obstacles.checkRelease();
        obstacles.checkRemoteStorage();
        if (obstacles.found.isEmpty()) {
            obstacles.checkDirectories();
            obstacles.checkTransactions();
            obstacles.checkFormats();
        }
        return obstacles.found;
    }

    private void checkCluster() {
        var others = new TreeSet<Integer>(metadata.voters());
        config.quorumVoters().forEach(voter -> others.add(voter.id()));
        image.cluster().brokers().forEach(broker -> others.add(broker.id()));
        for (var topic : image.topics().all()) {
            topic.partitions().forEach(partition -> others.addAll(partition.replicas()));
        }
        others.remove(config.nodeId());
        if (!others.isEmpty()) {
            found.add("The cluster has other nodes: " + others + "." + ONLY_SINGLE_NODES);
        } else if (!config.isBroker() || !config.isSingleVoter()) {
            found.add("This node is not both a broker and the only controller." + ONLY_SINGLE_NODES);
        }
    }

    private void checkRelease() {
        int level = image.features().level(FeaturesImage.METADATA_VERSION);
        if (Release.ofLevel(level).isEmpty()) {
            found.add("The metadata.version of the cluster, " + level
                    + ", is unknown here. Use a Barnabas that knows this release of Apache Kafka.");
        }
    }

    private void checkRemoteStorage() {
        var remote = image.configs().names(ResourceType.TOPIC).stream()
                .filter(topic -> Boolean.parseBoolean(
                        image.configs().of(ResourceType.TOPIC, topic).get("remote.storage.enable")))
                .toList();
        if (!remote.isEmpty()) {
            found.add(
                    "Records of the topics " + remote + " are in remote storage, which this version cannot read. Start"
                            + " Apache Kafka and copy these topics to others without remote.storage.enable, or delete them.");
        }
    }

    /**
     * Checks that log.dirs contains all directories. Partitions in a missing directory would be created again without
     * records.
     */
    private void checkDirectories() throws IOException {
        var ids = new HashSet<Uuid>();
        for (var directory : config.logDirs()) {
            DirectoryIdentity.read(directory).directoryId().ifPresent(ids::add);
        }
        for (var topic : image.topics().all()) {
            for (var partition : topic.partitions()) {
                var id = partition.directoryOf(config.nodeId());
                if (!DirectoryIds.isReserved(id) && !ids.contains(id)) {
                    found.add("Partition " + topic.name() + "-" + partition.partition()
                            + " is in the log directory with the directory.id " + id
                            + ", which log.dirs does not name. Add it there.");
                    return;
                }
            }
        }
        var unclean = node.notStoppedCleanly();
        if (!unclean.isEmpty()) {
            found.add("The last run of Apache Kafka did not end cleanly in "
                    + unclean.stream().map(Object::toString).collect(Collectors.joining(", "))
                    + ". Start it once more, and stop it with kafka-server-stop.sh.");
        }
    }

    private void checkTransactions() throws IOException {
        var open = node.openTransactions();
        if (!open.isEmpty()) {
            found.add("The transactions of these transactional ids have not ended: " + open
                    + ". Start Apache Kafka and let the applications end them. Those of applications that are gone are"
                    + " aborted after transaction.timeout.ms, which is a minute if they did not set it."
                    + " `kafka-transactions.sh list` shows the state. Then stop the applications first, and Apache Kafka"
                    + " after them.");
        }
    }

    private void checkFormats() throws IOException {
        for (var folder : node.partitions()) {
            oldFormatIn(folder).ifPresent(found::add);
        }
    }

    /** Checks only the first segment with records, because records in an old format are always the oldest. */
    private static Optional<String> oldFormatIn(StoppedNode.Folder folder) throws IOException {
        try (var files = Files.list(folder.path())) {
            var first = files.filter(file -> file.toString().endsWith(SegmentNames.LOG))
                    .filter(file -> file.toFile().length() > 0)
                    .min(Comparable::compareTo);
            if (first.isPresent()) {
                try (var channel = FileChannel.open(first.get())) {
                    OldFormat.refuse(channel, first.get(), 0, channel.size());
                }
            }
            return Optional.empty();
        } catch (LogDirectoryException e) {
            return Optional.of(e.getMessage());
        }
    }
}
