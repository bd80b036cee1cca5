package io.barnabas.compat.bench;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.barnabas.compat.mirror.Side;
import io.barnabas.compat.mirror.TwoClusters;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Measures the pause that a cut-over reports, if each of many groups commits once more when it is told to stop. */
record ManyGroupsPause(TwoClusters clusters, Path folder, String topic, int groups) {
    private static final int PARTITIONS = 3;
    private static final int AT_ONCE = 100;
    private static final Pattern PAUSE = Pattern.compile("(\\d+) ms after the source");

    double seconds() throws Exception {
        var source = clusters.source();
        source.createTopic(topic, PARTITIONS, Map.of());
        for (int partition = 0; partition < PARTITIONS; partition++) {
            source.write(topic, partition, 2);
        }
        commitAll(1);
        clusters.succeed("mirror start --yes --topics " + topic);
        clusters.awaitCopy(topic);
        try (var cutOver = new CutOverPause(clusters, folder, topic, PARTITIONS).cutOver()) {
            Failover.await(
                    "the cut-over to be ready",
                    () -> !cutOver.isAlive() || Files.readString(cutOver.out()).contains(CutOverPause.STOP));
            commitAll(2);
            cutOver.succeed(Side.PATIENCE);
            var said = Files.readString(cutOver.out());
            var pause = PAUSE.matcher(said);
            if (!pause.find()
                    || !clusters.target().committed("group-" + (groups - 1)).equals(offsets(2))) {
                throw new IllegalStateException("The last commit has not moved: " + said);
            }
            return Long.parseLong(pause.group(1)) / 1e3;
        }
    }

    private Map<TopicPartition, OffsetAndMetadata> offsets(long offset) {
        return Clients.partitions(topic, PARTITIONS).stream()
                .collect(Collectors.toMap(partition -> partition, partition -> new OffsetAndMetadata(offset)));
    }

    private void commitAll(long offset) throws Exception {
        for (int first = 0; first < groups; first += AT_ONCE) {
            var commits = IntStream.range(first, Math.min(groups, first + AT_ONCE))
                    .mapToObj(group -> clusters.source()
                            .admin()
                            .alterConsumerGroupOffsets("group-" + group, offsets(offset))
                            .all())
                    .toList();
            for (var commit : commits) {
                commit.get();
            }
        }
    }
}
