package io.barnabas.compat.bench;

import java.util.List;
import java.util.Map;

/** Measures the time from the first poll of a new share group until its Java consumer has a record. */
final class ShareFirstRecord implements Trial {
    private static final int RECORDS = 10_000;
    private static final int WARM_UPS = 3;

    private int groups;

    @Override
    public String name() {
        return "share-first-record";
    }

    @Override
    public void prepare(Contender contender) throws Exception {
        ShareGroups.fill(contender, name(), RECORDS);
        for (int i = 0; i < WARM_UPS; i++) {
            waitedS(contender);
        }
    }

    @Override
    public void run(Contender contender, Figures figures) throws Exception {
        figures.add(name() + ", s", contender.product(), waitedS(contender));
    }

    private double waitedS(Contender contender) throws Exception {
        var group = name() + "-" + groups++;
        ShareGroups.beginAtEarliest(contender, List.of(group));
        try (var consumer = ShareGroups.consumer(contender, group, Map.of())) {
            long beganNanos = System.nanoTime();
            consumer.subscribe(List.of(name()));
            ShareGroups.awaitRecords(consumer);
            return (System.nanoTime() - beganNanos) / 1e9;
        }
    }
}
