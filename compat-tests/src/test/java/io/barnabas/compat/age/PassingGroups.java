package io.barnabas.compat.age;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Every other day a new group reads for a moment. Half of the consumer groups are deleted, and the others expire. */
final class PassingGroups implements Activity {
    private static final int PERIOD_DAYS = 2;
    private static final List<GroupKind> KINDS = List.of(GroupKind.values());

    private final AgingCluster cluster;
    private final Consumer<ConsumerRecord<String, String>> check;

    PassingGroups(AgingCluster cluster, Findings findings) {
        this.cluster = cluster;
        check = Payments.noneAborted(findings.check("the groups that come and go"));
    }

    @Override
    public void live(int day) {
        if (day % PERIOD_DAYS != 0) {
            return;
        }
        int turn = day / PERIOD_DAYS;
        var kind = KINDS.get(turn % KINDS.size());
        var group = GroupKind.id(PassingNames.of("group", day));
        kind.prepare(cluster, group);
        try (var member = kind.join(cluster, group, PassingProducers.TOPIC)) {
            // A share group may have missed its configs, and then waits for a new record, for which a day must pass.
            long deadline = System.nanoTime() + Duration.ofSeconds(10).toNanos();
            var records = member.poll();
            while (records.isEmpty() && System.nanoTime() < deadline) {
                records = member.poll();
            }
            records.forEach(check);
        }
        // Share groups never expire.
        if (kind == GroupKind.SHARE || turn % 2 == 0) {
            kind.delete(cluster, group);
        }
    }
}
