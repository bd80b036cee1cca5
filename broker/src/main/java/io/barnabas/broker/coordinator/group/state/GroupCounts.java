package io.barnabas.broker.coordinator.group.state;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * Counts the groups, offsets and events of one shard, for metrics. Only the shard's thread changes the counts. Any
 * thread may read them; it may see slightly outdated values.
 */
public final class GroupCounts {
    private static final VarHandle ELEMENT = MethodHandles.arrayElementVarHandle(long[].class);

    private final long[] values = new long[Count.values().length];

    /** The counts of a shard. */
    public enum Count {
        CLASSIC_EMPTY,
        CLASSIC_PREPARING_REBALANCE,
        CLASSIC_COMPLETING_REBALANCE,
        CLASSIC_STABLE,
        CONSUMER_EMPTY,
        CONSUMER_ASSIGNING,
        CONSUMER_RECONCILING,
        CONSUMER_STABLE,
        SHARE_EMPTY,
        SHARE_STABLE,
        STREAMS_EMPTY,
        STREAMS_NOT_READY,
        STREAMS_ASSIGNING,
        STREAMS_RECONCILING,
        STREAMS_STABLE,
        /** The approximate heap size of all members, with their subscriptions and assignments. */
        MEMBER_BYTES,
        /** The current number of committed offsets. */
        OFFSETS,
        /**
         * Offsets that were committed. This count and the following ones only grow, from 0 when the shard is created.
         */
        OFFSET_COMMITS,
        /** Offsets that were removed after their retention. */
        OFFSET_EXPIRATIONS,
        /** Offsets that OffsetDelete removed. */
        OFFSET_DELETIONS,
        /** Classic groups that became stable. */
        CLASSIC_REBALANCES,
        /** New epochs of consumer groups, except when members left. Kafka counts the same. */
        CONSUMER_REBALANCES,
        /** The same for share groups. */
        SHARE_REBALANCES,
        /** The same for streams groups. */
        STREAMS_REBALANCES;

        /** Whether this count only grows. Such a count is kept when the shard moves to another broker. */
        public boolean isTotal() {
            return compareTo(OFFSETS) > 0;
        }
    }

    public long get(Count count) {
        return (long) ELEMENT.getOpaque(values, count.ordinal());
    }

    public void add(Count count, long amount) {
        ELEMENT.setOpaque(values, count.ordinal(), values[count.ordinal()] + amount);
    }
}
