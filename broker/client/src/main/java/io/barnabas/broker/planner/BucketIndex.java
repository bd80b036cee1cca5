package io.barnabas.broker.planner;

import java.util.Arrays;

/** Finds a bucket by its group and broker. A group that is on few brokers takes little memory. */
final class BucketIndex {
    /** By group: a hash table by the low bits of the broker's index. It doubles until no two buckets collide. */
    private final MovableBucket[][] tables;

    BucketIndex(int groups) {
        tables = new MovableBucket[groups][];
        Arrays.setAll(tables, group -> new MovableBucket[4]);
    }

    /** Returns null if there is none. */
    MovableBucket find(int group, PlannedBroker broker) {
        MovableBucket bucket = tables[group][slot(tables[group], broker)];
        return bucket != null && bucket.broker == broker ? bucket : null;
    }

    /** The group must have no bucket on that broker yet. */
    void add(MovableBucket bucket) {
        MovableBucket[] table = tables[bucket.group];
        while (table[slot(table, bucket.broker)] != null) {
            table = doubled(table);
            tables[bucket.group] = table;
        }
        table[slot(table, bucket.broker)] = bucket;
    }

    private static MovableBucket[] doubled(MovableBucket[] table) {
        MovableBucket[] larger = new MovableBucket[2 * table.length];
        for (MovableBucket bucket : table) {
            if (bucket != null) {
                larger[slot(larger, bucket.broker)] = bucket;
            }
        }
        return larger;
    }

    private static int slot(MovableBucket[] table, PlannedBroker broker) {
        return broker.index & (table.length - 1);
    }
}
