package io.barnabas.broker.tool.command;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Records, consumers and topics that stay in the wrong cluster without a change of an offset that would show it. */
@Tag("slow")
class MirrorLeftBehindIT extends OnMirrorPair {
    private static final String CUT_OVER =
            "mirror cut-over --writers-stopped --producers-restarted --quiet-time 1 --yes --topics ";

    private static KafkaProducer<String, String> producer(MirrorPair.End end, Map<String, String> more) {
        var settings = new HashMap<>(end.broker().clientSettings());
        settings.putAll(more);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    @Test
    void lateRecordsOfAnAddedPartitionAreFetched() throws Exception {
        pair.mirror("grown", 1);
        target.done(CUT_OVER + "grown");
        for (var end : List.of(source, target)) {
            end.admin()
                    .createPartitions(Map.of("grown", NewPartitions.increaseTo(2)))
                    .all()
                    .get();
            try (var producer = producer(end, Map.of())) {
                producer.send(new ProducerRecord<>("grown", 1, null, end.equals(source) ? "late" : "new"))
                        .get();
            }
        }
        target.done("mirror fetch-late --yes --topics grown");
        assertEquals(
                List.of("late", "new", "record"),
                target.read("grown").lines().sorted().toList());
    }

    @Test
    void halfOfATransactionIsNotFetchedInSilence() throws Exception {
        pair.mirror("torn", 1);
        try (var producer = producer(source, Map.of("transactional.id", "bank"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("torn", "debit")).get();
            target.shows("mirror status --json --topics torn", "\"records\":2,");
            target.done("mirror cut-over --force --producers-restarted --yes --topics torn");
            producer.send(new ProducerRecord<>("torn", "credit")).get();
            producer.commitTransaction();
        }
        assertEquals(
                1,
                target.shows("mirror fetch-late --yes --topics torn", "aborted the transaction at offset 1")
                        .code());
    }

    @Test
    void aConsumerWithTheOldAddressIsNamedInBothDirections() throws Exception {
        pair.mirror("read", 2);
        source.commit("idle", "read", new OffsetAndMetadata(2));
        target.done(CUT_OVER + "read");
        var consumer = source.join("idle", "classic", "read");
        try (consumer) {
            assertEquals(
                    2,
                    target.shows("mirror status --topics read", "idle has members at the source")
                            .code());
        }
        target.write("read", 3);
        target.done("mirror back --quiet-time 1 --yes --topics read");
        target.commit("idle", "read", new OffsetAndMetadata(5));
        assertEquals(
                2,
                target.shows("mirror status --topics read", "idle has read further here")
                        .code());
        target.refuses("mirror recopy read --yes", "repeated-records");
    }

    @Test
    void aTopicThatWasDeletedAfterItsRehearsalHoldsUpTheCutOver() {
        pair.mirror("app-in", 1);
        pair.mirror("app-store", 1);
        target.done("mirror detach --yes --topics app-store");
        target.done("topic delete app-store");
        target.shows("mirror status --topics app-.*", "1 topic:");
        target.refuses(CUT_OVER + "app-.*", "mirror recopy app-store");
    }
}
