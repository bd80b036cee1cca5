package io.barnabas.compat.bench;

import java.util.Map;

/** The Java producer writes records of 1 KiB to all nodes as fast as it can, with acks=all. */
final class ClusterProduce implements Load {
    private static final int PARTITIONS = 6;
    private static final int RECORD_BYTES = 1024;

    private final String name;
    private final int batchBytes;
    private final int records;

    ClusterProduce(String name, int batchBytes, int records) {
        this.name = name;
        this.batchBytes = batchBytes;
        this.records = records;
    }

    @Override
    public String name() {
        return name;
    }

    /**
     * With full batches, there are too few requests for the JIT compilers of three nodes to warm up. So every record is
     * a batch of its own at first.
     */
    @Override
    public void prepare(Contender contender) throws Exception {
        Topics.create(contender, name(), PARTITIONS);
        ClientProduce.produce(
                contender,
                name(),
                records / 10,
                RECORD_BYTES,
                Map.of("acks", "all", "linger.ms", 0, "batch.size", 0, "buffer.memory", 1 << 20));
    }

    @Override
    public Work run(Contender contender) {
        long startedNanos = System.nanoTime();
        ClientProduce.produce(
                contender,
                name(),
                records,
                RECORD_BYTES,
                Map.of("acks", "all", "linger.ms", 5, "batch.size", batchBytes));
        return new Work(ClientProduce.gib(records, RECORD_BYTES), Unit.GIB, (System.nanoTime() - startedNanos) / 1e9);
    }
}
