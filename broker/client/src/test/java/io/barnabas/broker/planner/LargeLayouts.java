package io.barnabas.broker.planner;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/** Clusters of 100 brokers, of which the last 10 are new and empty. Replicas lie at random, in different racks. */
record LargeLayouts(
        String name,
        int topicSize,
        IntUnaryOperator rackOfBroker,
        IntUnaryOperator factorOfTopic,
        boolean unequalSizes) {
    static final int BROKERS = 100;
    static final int OLD_BROKERS = 90;

    static final LargeLayouts TOPICS_OF_100 = new LargeLayouts("topics of 100", 100, id -> id % 5, topic -> 3, false);
    static final LargeLayouts TOPICS_OF_1 = new LargeLayouts("topics of 1", 1, id -> id % 5, topic -> 3, false);
    static final LargeLayouts ONE_TOPIC =
            new LargeLayouts("one topic", Integer.MAX_VALUE, id -> id % 5, topic -> 3, false);
    static final LargeLayouts UNEQUAL_SIZES = new LargeLayouts("unequal sizes", 100, id -> id % 5, topic -> 3, true);
    static final LargeLayouts UNEQUAL_RACKS = new LargeLayouts(
            "unequal racks and factors", 100, id -> "0000011122".charAt(id % 10) - '0', topic -> 1 + topic % 3, false);
    static final LargeLayouts UNEQUAL_RACKS_AND_SIZES = new LargeLayouts(
            "unequal racks, factors and sizes", 100, UNEQUAL_RACKS.rackOfBroker, UNEQUAL_RACKS.factorOfTopic, true);

    ClusterLayout with(int partitionCount) {
        Random random = new Random(1);
        List<PartitionState> partitions = new ArrayList<>();
        for (int i = 0; i < partitionCount; i++) {
            List<Integer> replicas = new ArrayList<>();
            while (replicas.size() < factorOfTopic.applyAsInt(i / topicSize)) {
                int id = random.nextInt(OLD_BROKERS);
                if (replicas.stream()
                        .noneMatch(other -> rackOfBroker.applyAsInt(other) == rackOfBroker.applyAsInt(id))) {
                    replicas.add(id);
                }
            }
            long bytes = (long) ((unequalSizes ? Math.exp(2 * random.nextGaussian()) : 1) * RandomLayouts.GIB);
            partitions.add(new PartitionState("t" + i / topicSize, i % topicSize, replicas, replicas, bytes));
        }
        List<BrokerState> brokers = IntStream.range(0, BROKERS)
                .mapToObj(id -> BrokerState.of(id, "r" + rackOfBroker.applyAsInt(id)))
                .toList();
        return new ClusterLayout(brokers, partitions);
    }
}
