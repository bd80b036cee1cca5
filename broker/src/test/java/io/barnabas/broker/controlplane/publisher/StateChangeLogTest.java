package io.barnabas.broker.controlplane.publisher;

import java.util.List;
import java.util.logging.Level;
import java.util.stream.IntStream;

import io.barnabas.broker.logging.Logging;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.PartitionChangeRecord;
import io.barnabas.protocol.metadata.PartitionRecord;
import io.barnabas.protocol.metadata.RemoveTopicRecord;
import io.barnabas.protocol.metadata.TopicRecord;
import io.barnabas.protocol.wire.ApiMessage;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class StateChangeLogTest {
    private static final Uuid ID = new Uuid(7, 7);
    private static final MetadataImage IMAGE = MetadataImage.EMPTY
            .apply(new TopicRecord().name("t").topicId(ID))
            .apply(new PartitionRecord()
                    .topicId(ID)
                    .partitionId(0)
                    .replicas(List.of(1, 2))
                    .isr(List.of(1, 2))
                    .leader(1)
                    .leaderEpoch(0)
                    .partitionEpoch(0));

    private static List<String> lines(int broker, Level level, ApiMessage... changes) {
        try (var log = CapturedLog.of(Logging.STATE_CHANGES)) {
            Logging.setLevel(Logging.STATE_CHANGES, level);
            new StateChangeLog(broker).apply(MetadataChange.of(IMAGE, List.of(changes), 5));
            return log.lines().stream()
                    .map(line -> line.substring(line.indexOf("] ") + 2))
                    .toList();
        } finally {
            Logging.setLevel(Logging.STATE_CHANGES, null);
        }
    }

    @Test
    void replicasLogAnElectionAndOtherBrokersOnlyAtDebug() {
        var election =
                new PartitionChangeRecord().topicId(ID).partitionId(0).leader(2).isr(List.of(2));
        var expected = List.of(
                "Partition t-0: leader 1 -> 2, ISR [1, 2] -> [2], ELR [], replicas [1, 2], leader epoch 1, partition epoch 1");
        assertEquals(expected, lines(1, Level.INFO, election));
        assertEquals(List.of(), lines(3, Level.INFO, election));
        assertEquals(expected, lines(3, Level.FINE, election));
    }

    @Test
    void onACrowdedBrokerEqualChangesOfConsecutivePartitionsShareALine() {
        var first = IMAGE.topics().byId(ID).partition(0);
        var added = IntStream.rangeClosed(1, 10_000)
                .mapToObj(number -> first.toRecord(ID).partitionId(number).leader(number == 7 ? 2 : 1))
                .toArray(ApiMessage[]::new);

        assertEquals(
                List.of(
                        "Partition t-1 to t-6: leader 1",
                        "Partition t-7: leader 2",
                        "Partition t-8 to t-10000: leader 1"),
                lines(1, Level.INFO, added).stream()
                        .map(line -> line.substring(0, line.indexOf(',')))
                        .toList());
    }

    @Test
    void aDeletedTopicHasOneLine() {
        assertEquals(
                List.of("Topic t with id " + ID + " is deleted"),
                lines(1, Level.INFO, new RemoveTopicRecord().topicId(ID)));
    }
}
