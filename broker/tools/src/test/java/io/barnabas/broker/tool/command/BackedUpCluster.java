package io.barnabas.broker.tool.command;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

import io.barnabas.broker.tier.TieredTopics;
import io.barnabas.broker.tool.command.MirrorPair.End;
import org.apache.kafka.clients.admin.DeleteRecordsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** A cluster of one node that tiers to a directory, with its commands and Kafka's clients. */
record BackedUpCluster(End node, TieredTopics topics) implements AutoCloseable {
    /** Of a topic that uploads only for a backup. */
    static final Map<String, String> TIERED = Map.of("remote.storage.enable", "true", "retention.ms", "-1");

    /** The clusters of one home share their store. */
    static BackedUpCluster start(Path home, String id, String... settings) throws Exception {
        var all = TieredTopics.brokerSettings(store(home), "remote.delete.delay.ms", "86400000");
        var node = End.start(home.resolve(id), id, TieredTopics.with(all, settings));
        return new BackedUpCluster(node, new TieredTopics(node.servers()));
    }

    static Path store(Path home) {
        return home.resolve("store");
    }

    static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toList();
    }

    static void assertHas(String text, String... parts) {
        for (var part : parts) {
            assertTrue(text.contains(part), () -> "\"" + part + "\" is not in:\n" + text);
        }
    }

    /** Returns the name of the backup. */
    String backUp() {
        return node.done("backup").replaceFirst("(?s).*The backup (\\S+) of .*", "$1");
    }

    Set<String> topicNames() throws Exception {
        return node.admin().listTopics().names().get();
    }

    KafkaFuture<Void> deleteBefore(String topic, long offset, int timeoutMs) {
        return node.admin()
                .deleteRecords(
                        Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(offset)),
                        new DeleteRecordsOptions().timeoutMs(timeoutMs))
                .all();
    }

    void deleteBefore(String topic, long offset) throws Exception {
        deleteBefore(topic, offset, (int) Running.PATIENCE.toMillis()).get();
    }

    void awaitUploaded(String topic, long endOffset) {
        topics.await(topic, OffsetSpec.latestTiered(), endOffset - 1);
    }

    void setStartOffset(String group, String topic, long offset) throws Exception {
        node.admin()
                .alterShareGroupOffsets(group, Map.of(new TopicPartition(topic, 0), offset))
                .all()
                .get();
    }

    long startOffset(String group, String topic) throws Exception {
        return node.admin()
                .listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(group)
                .get()
                .get(new TopicPartition(topic, 0))
                .startOffset();
    }

    @Override
    public void close() {
        topics.close();
        node.close();
    }
}
