package io.barnabas.compat.bench;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;

import io.barnabas.compat.mirror.Side;
import io.barnabas.compat.mirror.TwoClusters;
import io.barnabas.compat.programs.ChildProcess;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Measures how long an application cannot write during a cut-over. It writes to all partitions of a topic and commits
 * offsets for them, stops when the command says so, and starts anew when the command has ended.
 */
record CutOverPause(TwoClusters clusters, Path folder, String topic, int partitions) {
    static final String STOP = "Stop the applications now";

    /** From the last write at the source until each partition has acknowledged one at the target. */
    double seconds() throws Exception {
        clusters.source().createTopic(topic, partitions, Map.of());
        try (var producer = clusters.source().producer(Map.of())) {
            commit(write(producer));
            clusters.succeed("mirror start --yes --topics " + topic);
            clusters.awaitCopy(topic);
            try (var cutOver = cutOver()) {
                Failover.await("the cut-over to be ready", () -> {
                    commit(write(producer));
                    return !cutOver.isAlive() || Files.readString(cutOver.out()).contains(STOP);
                });
                // An application has still something to write when it is told to stop.
                var ends = write(producer);
                long stoppedNanos = System.nanoTime();
                commit(ends);
                cutOver.succeed(Side.PATIENCE);
                return (resume(ends) - stoppedNanos) / 1e9;
            }
        }
    }

    /** In a new JVM, as for users. */
    ChildProcess cutOver() throws Exception {
        var command = new ArrayList<String>();
        command.add(
                Path.of(System.getProperty("barnabas.home"), "bin", "barnabas").toString());
        command.addAll(List.of("mirror", "cut-over", "--writers-stopped", "--producers-restarted", "--yes"));
        command.addAll(List.of(
                "--quiet-time",
                "2",
                "--topics",
                topic,
                "--server",
                clusters.target().servers()));
        return ChildProcess.start(folder, topic, null, command);
    }

    /** Returns when the writes were acknowledged. Fails unless they and the group go on where the source ended. */
    private long resume(Map<TopicPartition, OffsetAndMetadata> ends) throws Exception {
        try (var producer = clusters.target().producer(Map.of())) {
            var next = write(producer);
            long resumedNanos = System.nanoTime();
            var committed = clusters.target().committed(topic);
            ends.forEach((partition, end) -> {
                if (next.get(partition).offset() != end.offset() + 1 || !end.equals(committed.get(partition))) {
                    throw new IllegalStateException(partition + " ended with " + end + " at the source. After one more"
                            + " record, it ends with " + next.get(partition) + ", and its group has "
                            + committed.get(partition));
                }
            });
            return resumedNanos;
        }
    }

    /** Writes a record to each partition, and returns their ends. */
    private Map<TopicPartition, OffsetAndMetadata> write(Producer<String, String> producer) throws Exception {
        var sent = new HashMap<TopicPartition, Future<RecordMetadata>>();
        for (var partition : Clients.partitions(topic, partitions)) {
            sent.put(partition, producer.send(new ProducerRecord<>(topic, partition.partition(), "key", "value")));
        }
        var ends = new HashMap<TopicPartition, OffsetAndMetadata>();
        for (var one : sent.entrySet()) {
            ends.put(one.getKey(), new OffsetAndMetadata(one.getValue().get().offset() + 1));
        }
        return ends;
    }

    /** The group has the name of the topic. */
    private void commit(Map<TopicPartition, OffsetAndMetadata> offsets) throws Exception {
        clusters.source()
                .admin()
                .alterConsumerGroupOffsets(topic, offsets)
                .all()
                .get();
    }
}
