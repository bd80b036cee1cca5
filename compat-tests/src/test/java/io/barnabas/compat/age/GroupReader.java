package io.barnabas.compat.age;

import java.util.function.Consumer;

import org.apache.kafka.clients.consumer.ConsumerRecord;

/** A group with one member, which reads each day what is new. One that lags is away for a third of the days. */
final class GroupReader implements Activity {
    private static final int CYCLE_DAYS = 15;
    private static final int DAYS_AWAY = 5;

    private final AgingCluster cluster;
    private final GroupKind kind;
    private final String group;
    private final String topic;
    private final boolean lags;
    private final Consumer<ConsumerRecord<String, String>> check;
    private GroupKind.Member member;
    private long nextOffset;

    GroupReader(
            AgingCluster cluster,
            GroupKind kind,
            String name,
            String topic,
            boolean lags,
            Consumer<ConsumerRecord<String, String>> check) {
        this.cluster = cluster;
        this.kind = kind;
        this.topic = topic;
        this.lags = lags;
        this.check = check;
        group = GroupKind.id(name);
        kind.prepare(cluster, group);
    }

    @Override
    public void live(int day) {
        if (lags && day % CYCLE_DAYS >= CYCLE_DAYS - DAYS_AWAY) {
            end();
            return;
        }
        if (member == null) {
            member = kind.join(cluster, group, topic);
        }
        for (var records = member.poll(); !records.isEmpty(); records = member.poll()) {
            for (var record : records) {
                // After a rebalance, a group reads again what it had not committed. A share group has no order.
                if (record.offset() >= nextOffset || kind == GroupKind.SHARE) {
                    nextOffset = record.offset() + 1;
                    check.accept(record);
                }
            }
        }
    }

    @Override
    public void end() {
        if (member != null) {
            member.close();
            member = null;
        }
    }
}
