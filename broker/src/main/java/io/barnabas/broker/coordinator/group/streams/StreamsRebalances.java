package io.barnabas.broker.coordinator.group.streams;

import io.barnabas.broker.coordinator.DecisionBuilder;
import io.barnabas.broker.coordinator.group.state.Cause;
import io.barnabas.broker.coordinator.group.state.Notice;

/** Reports when rebalances of streams groups begin and end, for the log and the web page. Stateless. */
final class StreamsRebalances {
    private StreamsRebalances() {}

    static void begun(StreamsGroup group, Cause cause, String detail, DecisionBuilder builder) {
        var memory = group.memory();
        var kind = group.isEmpty() ? Notice.Kind.EMPTIED : Notice.Kind.REBALANCE_BEGUN;
        builder.effect(group.notice(kind, cause, group.settledSize(), detail));
        memory.rebalancing = !group.isEmpty();
        if (group.isEmpty()) {
            group.settledSize(0);
        }
    }

    static void settle(StreamsGroup group, DecisionBuilder builder) {
        var memory = group.memory();
        if (memory.rebalancing && group.state() == StreamsState.STABLE) {
            memory.rebalancing = false;
            group.settledSize(group.size());
            builder.effect(group.notice(Notice.Kind.STABILIZED, "all members have their tasks"));
        }
    }
}
