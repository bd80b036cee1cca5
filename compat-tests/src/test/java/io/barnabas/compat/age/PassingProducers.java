package io.barnabas.compat.age;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import org.apache.kafka.clients.producer.ProducerRecord;

/** Each day a new producer writes one record. Most have a new transactional id, and some leave their transaction open. */
final class PassingProducers implements Activity {
    static final String TOPIC = "visits";

    private static final List<Ending> ENDINGS = List.of(Ending.values());

    private enum Ending {
        NO_TRANSACTION,
        COMMIT,
        ABORT,
        TIMEOUT
    }

    private final AgingCluster cluster;

    PassingProducers(AgingCluster cluster) {
        this.cluster = cluster;
        // Compaction must keep a batch of each producer until that has expired.
        cluster.createTopic(TOPIC, "compact", Map.of());
    }

    @Override
    public void live(int day) throws Exception {
        var ending = ENDINGS.get(day % ENDINGS.size());
        var name = PassingNames.of("producer", day);
        var settings = new HashMap<String, Object>(Map.of("client.id", name));
        if (ending != Ending.NO_TRANSACTION) {
            settings.put("transactional.id", name);
            settings.put("transaction.timeout.ms", ending == Ending.TIMEOUT ? 1_000 : 60_000);
        }
        var producer = cluster.producer(settings);
        try {
            if (ending != Ending.NO_TRANSACTION) {
                producer.initTransactions();
                producer.beginTransaction();
            }
            boolean stays = ending == Ending.NO_TRANSACTION || ending == Ending.COMMIT;
            var sent = producer.send(new ProducerRecord<>(TOPIC, "last", stays ? name : Payments.ABORTED));
            switch (ending) {
                case NO_TRANSACTION -> sent.get();
                case COMMIT -> producer.commitTransaction();
                case ABORT -> {
                    sent.get();
                    producer.abortTransaction();
                }
                case TIMEOUT -> producer.flush();
            }
        } finally {
            // With more time, the client would abort an open transaction.
            producer.close(Duration.ZERO);
        }
    }
}
