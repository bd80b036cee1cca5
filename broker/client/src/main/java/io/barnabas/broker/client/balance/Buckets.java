package io.barnabas.broker.client.balance;

import java.util.Arrays;

/** Finds a bucket by its group and broker. A group that is on few brokers takes little memory. */
final class Buckets {
    /** By group: a hash table by the low bits of the broker's index. It doubles until no two buckets collide. */
    private final Bucket[][] tables;

    Buckets(int groups) {
        tables = new Bucket[groups][];
        Arrays.setAll(tables, group -> new Bucket[4]);
    }

    /** Returns null if there is none. */
    Bucket find(int group, Broker broker) {
        Bucket bucket = tables[group][slot(tables[group], broker)];
        return bucket != null && bucket.broker == broker ? bucket : null;
    }

    /** The group must have no bucket on that broker yet. */
    void add(Bucket bucket) {
        Bucket[] table = tables[bucket.group];
        while (table[slot(table, bucket.broker)] != null) {
            table = doubled(table);
            tables[bucket.group] = table;
        }
        table[slot(table, bucket.broker)] = bucket;
    }

    private static Bucket[] doubled(Bucket[] table) {
        Bucket[] larger = new Bucket[2 * table.length];
        for (Bucket bucket : table) {
            if (bucket != null) {
                larger[slot(larger, bucket.broker)] = bucket;
            }
        }
        return larger;
    }

    private static int slot(Bucket[] table, Broker broker) {
        return broker.index & (table.length - 1);
    }
}
