package io.barnabas.compat.bench;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Java share consumers of a new group accept records of 100 bytes from six partitions. The time begins when each has
 * its first records, so it does not include the wait for an assignment. A run ends after a number of records or a time.
 */
final class ShareConsume implements Load {
    private static final Duration LONGEST_RUN = Duration.ofSeconds(10);

    private final String name;
    private final int members;
    private final int records;
    private final Map<String, Object> settings;
    private int groups;

    private ShareConsume(String name, int members, int records, Map<String, Object> settings) {
        this.name = name;
        this.members = members;
        this.records = records;
        this.settings = settings;
    }

    static ShareConsume withDefaults(int members, int records) {
        return new ShareConsume("share-consume-" + members, members, records, Map.of());
    }

    static ShareConsume onePerPoll(int members, int records) {
        return new ShareConsume(
                "share-one-per-poll",
                members,
                records,
                Map.of("share.acquire.mode", "record_limit", "max.poll.records", 1));
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public void prepare(Contender contender) throws Exception {
        // With more records than a run takes, no member idles at the end of its partition.
        ShareGroups.fill(contender, name, 2 * records);
    }

    @Override
    public Work run(Contender contender) throws Exception {
        var group = name + "-" + groups++;
        ShareGroups.beginAtEarliest(contender, List.of(group));
        var taken = new AtomicLong();
        var beganNanos = new AtomicLong();
        var lastPollNanos = new AtomicLong(Long.MIN_VALUE);
        var refused = new AtomicReference<Exception>();
        var ready = new CyclicBarrier(members, () -> beganNanos.set(System.nanoTime()));
        RawConnection.inParallel(members, member -> {
            try (var consumer = ShareGroups.consumer(contender, group, settings)) {
                consumer.setAcknowledgementCommitCallback((offsets, failure) -> refused.compareAndSet(null, failure));
                consumer.subscribe(List.of(name));
                taken.addAndGet(ShareGroups.awaitRecords(consumer));
                ready.await(ShareGroups.PATIENCE.toSeconds(), TimeUnit.SECONDS);
                while (taken.get() < records && System.nanoTime() - beganNanos.get() < LONGEST_RUN.toNanos()) {
                    taken.addAndGet(consumer.poll(ShareGroups.POLL).count());
                }
                lastPollNanos.accumulateAndGet(System.nanoTime(), Math::max);
                consumer.commitSync().values().forEach(failure -> failure.ifPresent(refused::set));
            }
        });
        if (refused.get() != null) {
            throw new IllegalStateException(contender.product() + " refused an acknowledgement", refused.get());
        }
        return new Work(taken.doubleValue(), Unit.RECORD, (lastPollNanos.get() - beganNanos.get()) / 1e9);
    }
}
