package io.barnabas.compat.faults;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;

import org.apache.kafka.clients.producer.ProducerRecord;

/** Writes single records with acks=all, with or without idempotence. */
final class PlainWorkload extends Workload {
    private static final long PAUSE_NANOS = 2_000_000;

    private final boolean idempotent;

    PlainWorkload(Entrance entrance, String topic, boolean idempotent) {
        super(entrance, topic, "read_uncommitted");
        this.idempotent = idempotent;
    }

    @Override
    void write() {
        try (var producer = producer(Security.User.WRITER, Map.of("enable.idempotence", idempotent))) {
            for (long next = 0; !isStopped(); next++) {
                long value = next;
                producer.send(
                        new ProducerRecord<>(topic, (int) (next % PARTITIONS), null, next), (metadata, failure) -> {
                            if (failure != null) {
                                history.complain("record " + value + " was refused: " + failure);
                            } else {
                                history.acknowledged(metadata.partition(), metadata.offset(), value);
                            }
                        });
                LockSupport.parkNanos(Math.max(PAUSE_NANOS, pauseNanos()));
            }
            producer.flush();
        }
    }

    /** A producer without idempotence may write records twice or in the wrong order. */
    @Override
    List<String> judge(Map<Integer, TreeMap<Long, Long>> log) {
        return idempotent ? History.disorder(log) : List.of();
    }
}
