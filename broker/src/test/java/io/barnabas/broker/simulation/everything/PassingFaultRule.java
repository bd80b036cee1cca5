package io.barnabas.broker.simulation.everything;

import java.util.List;

import io.barnabas.broker.client.fault.RuleWords;
import io.barnabas.broker.simulation.machines.SimulatedCluster;

/** Gives one broker a rule of {@code barnabas fault} for some seconds. No such rule may break a promise. */
final class PassingFaultRule {
    private static final long MAX_MS = 5_000;
    private static final List<String> RULES = List.of(
            "error NOT_LEADER_OR_FOLLOWER api=Produce",
            "error NOT_LEADER_OR_FOLLOWER api=Fetch",
            "error NOT_COORDINATOR api=OffsetCommit",
            "error-after REQUEST_TIMED_OUT api=Produce",
            "error-after COORDINATOR_NOT_AVAILABLE api=EndTxn",
            "lose-response api=Produce",
            "lose-response api=EndTxn",
            "lose-response",
            "disconnect api=Produce",
            "disconnect",
            "delay 300ms",
            "hold api=Produce",
            "hold");

    private PassingFaultRule() {}

    static void add(SimulatedCluster cluster, Recipe recipe) {
        var events = cluster.events();
        var node = cluster.any().node();
        if (!node.isServing()) {
            return;
        }
        // Simulated nodes send no ApiVersions, by which a broker would know them.
        var line = RULES.get(events.random().nextInt(RULES.size())) + " client=client "
                + (events.chance(0.3) ? "always" : "skip=" + events.between(0, 3) + " times=" + events.between(1, 5));
        var rules = node.faultRules();
        var process = node.process();
        var rule = rules.add(RuleWords.split(line), 1, true);
        events.log(node + " has " + rule);
        recipe.later(events.between(0, MAX_MS), () -> {
            process.run(() -> rules.remove(rule.id()));
            if (rule.hits() > 0) {
                recipe.arose(Ingredient.FAULT_RULES);
            }
        });
    }
}
