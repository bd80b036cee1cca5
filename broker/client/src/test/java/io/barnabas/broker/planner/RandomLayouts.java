package io.barnabas.broker.planner;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;

/** Makes lopsided clusters from a seed: some brokers are empty, and replicas pay no heed to racks. */
final class RandomLayouts {
    static final long GIB = 1L << 30;

    enum Racks {
        NONE,
        EQUAL,
        /** Of any size, and some brokers have none. */
        UNEQUAL
    }

    final Random random;

    RandomLayouts(long seed) {
        // The first numbers of neighbouring seeds are alike.
        random = new Random(new Random(seed).nextLong());
    }

    Racks anyRacks() {
        return Racks.values()[random.nextInt(Racks.values().length)];
    }

    /** All brokers are up, and all partitions in sync and equally large. */
    ClusterLayout healthy(Racks racks, boolean mixedFactors) {
        List<BrokerState> brokers = brokers(racks);
        return new ClusterLayout(brokers, partitions(brokers.size(), mixedFactors, () -> GIB));
    }

    /** Sizes differ widely. A few are unknown, and a few are huge. */
    ClusterLayout sized(Racks racks) {
        List<BrokerState> brokers = brokers(racks);
        return new ClusterLayout(brokers, partitions(brokers.size(), random.nextBoolean(), this::anySize));
    }

    /** Brokers are also down, cordoned, leaving, unregistered or nearly full, and replicas are out of sync. */
    ClusterLayout troubled() {
        ClusterLayout layout = sized(anyRacks());
        List<BrokerState> brokers = new ArrayList<>();
        for (BrokerState broker : layout.brokers()) {
            long used = Layouts.bytes(layout, broker.id());
            long total = used + (long) (random.nextDouble() * (double) (used + 20 * GIB)) + 1;
            BrokerState sized = random.nextInt(4) == 0 ? broker : broker.withDisk(total - used, total);
            switch (random.nextInt(16)) {
                case 0 -> brokers.add(sized.asDown());
                case 1 -> brokers.add(sized.asCordoned());
                case 2 -> brokers.add(sized.asLeaving());
                case 3 -> brokers.add(sized.asDown().asLeaving());
                case 4 -> {}
                default -> brokers.add(sized);
            }
        }
        return new ClusterLayout(
                brokers, layout.partitions().stream().map(this::lagging).toList());
    }

    /** One broker of a healthy cluster leaves. */
    ClusterLayout shrinking(ClusterLayout layout) {
        int leaving = random.nextInt(layout.brokers().size());
        return Layouts.with(layout, leaving, BrokerState::asLeaving);
    }

    <T> List<T> shuffled(List<T> items) {
        List<T> copy = new ArrayList<>(items);
        Collections.shuffle(copy, random);
        return copy;
    }

    /** Returns at least one of the moves. */
    List<PartitionMove> someOf(List<PartitionMove> moves) {
        return shuffled(moves).subList(0, 1 + random.nextInt(moves.size()));
    }

    private List<BrokerState> brokers(Racks racks) {
        int rackCount = 2 + random.nextInt(3);
        int count = racks == Racks.EQUAL ? rackCount * (2 + random.nextInt(2)) : 4 + random.nextInt(8);
        IntFunction<String> rackOf = id -> switch (racks) {
            case NONE -> null;
            case EQUAL -> "r" + id % rackCount;
            case UNEQUAL -> random.nextInt(6) == 0 ? null : "r" + random.nextInt(1 + random.nextInt(rackCount));
        };
        List<BrokerState> brokers = new ArrayList<>();
        for (int id = 0; id < count; id++) {
            brokers.add(BrokerState.of(id, rackOf.apply(id)));
        }
        return brokers;
    }

    private List<PartitionState> partitions(int brokers, boolean mixedFactors, LongSupplier sizes) {
        List<Integer> used = new ArrayList<>();
        for (int id = 3 + random.nextInt(brokers - 2); id > 0; id--) {
            used.add(id - 1);
        }
        List<PartitionState> partitions = new ArrayList<>();
        int factor = 1 + random.nextInt(3);
        int largest = 1 + random.nextInt(20);
        for (int topic = random.nextInt(10); topic >= 0; topic--) {
            factor = mixedFactors ? 1 + random.nextInt(3) : factor;
            for (int index = random.nextInt(largest); index >= 0; index--) {
                List<Integer> replicas = shuffled(used).subList(0, factor);
                partitions.add(new PartitionState("t" + topic, index, replicas, replicas, sizes.getAsLong()));
            }
        }
        return partitions;
    }

    private long anySize() {
        return switch (random.nextInt(40)) {
            case 0, 1 -> ClusterLayout.UNKNOWN;
            case 2 -> 0;
            case 3 -> 200 * GIB;
            default -> (long) (Math.exp(random.nextGaussian()) * GIB);
        };
    }

    private PartitionState lagging(PartitionState partition) {
        List<Integer> inSync = new ArrayList<>(partition.replicas());
        inSync.removeIf(id -> random.nextInt(8) == 0);
        return new PartitionState(
                partition.topic(), partition.index(), partition.replicas(), inSync, partition.bytes());
    }
}
