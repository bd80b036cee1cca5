package io.barnabas.compat.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;

import io.barnabas.compat.programs.Waiting;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/** An idempotent and a transactional producer, each with a consumer group, for tests that disturb a cluster in their own way. */
public final class Traffic implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int STEPS = 5;

    private final List<Workload> workloads;
    private final List<Reader> readers = new ArrayList<>();

    /** Creates the topics and starts the clients. */
    public Traffic(Admin admin, String bootstrapServers, int replicas) throws ExecutionException, InterruptedException {
        var entrance = new Entrance(bootstrapServers, Security.NONE);
        workloads = List.of(
                new PlainWorkload(entrance, "idempotent", true),
                new TransactionalWorkload(entrance, "transactional", "writer", "offsets-of-writer"));
        for (var workload : workloads) {
            admin.createTopics(List.of(new NewTopic(workload.topic, Workload.PARTITIONS, (short) replicas)))
                    .all()
                    .get();
            readers.add(new Reader(workload, "reader-of-" + workload.topic));
        }
        workloads.forEach(Workload::start);
        readers.forEach(Reader::start);
    }

    /** Makes the producers wait this long after each record or transaction. */
    public void slowDown(Duration pause) {
        workloads.forEach(workload -> workload.slowDown(pause));
    }

    /** Waits until every producer has written more, and every consumer has read more. */
    public void awaitProgress(String when) throws InterruptedException {
        for (int i = 0; i < workloads.size(); i++) {
            var workload = workloads.get(i);
            var reader = readers.get(i);
            long written = workload.history.steps();
            long read = position(reader);
            Waiting.until(
                    "the clients of topic " + workload.topic + " go on " + when,
                    PATIENCE,
                    () -> workload.history.steps() >= written + STEPS && position(reader) > read);
        }
    }

    /** The errors that reached the clients' callers, who went on afterwards. */
    public List<String> notes() {
        return workloads.stream()
                .flatMap(workload -> workload.history.notes().stream())
                .toList();
    }

    private static long position(Reader reader) {
        return reader.positions().values().stream().mapToLong(offset -> offset).sum();
    }

    /** Stops the clients, and returns all contradictions between what they were told and what the topics contain. */
    public List<String> finish() throws Exception {
        workloads.forEach(Workload::stop);
        var found = new ArrayList<String>();
        for (int i = 0; i < workloads.size(); i++) {
            var workload = workloads.get(i);
            var reader = readers.get(i);
            workload.awaitEnd();
            var log = workload.read();
            Waiting.until("the group has read all of topic " + workload.topic, PATIENCE, () -> log.entrySet().stream()
                    .allMatch(partition -> reader.positions().getOrDefault(partition.getKey(), 0L)
                            > partition.getValue().lastKey()));
            reader.stop();
            reader.awaitEnd();
            found.addAll(workload.history.contradictions(log));
            found.addAll(workload.judge(log));
        }
        return found;
    }

    @Override
    public void close() {
        workloads.forEach(Workload::stop);
        readers.forEach(Reader::stop);
    }
}
