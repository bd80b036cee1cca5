package io.barnabas.broker.tool.balance;

import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

import io.barnabas.broker.client.OwnConfigs.Setting;
import io.barnabas.broker.client.balance.Layout;
import io.barnabas.broker.client.balance.Plan;

/**
 * What a command wants to have moved.
 *
 * @param name the command, such as "cluster remove 4", for messages
 * @param leaving the brokers that are cordoned and must lose their replicas
 * @param planner called again after the moves, until its plan is empty
 * @param elects the topics whose preferred leaders are elected at the end
 * @param settings the configs of topics that change for good if the moves leave this layout and no obstacle
 */
public record Job(
        String name,
        Set<Integer> leaving,
        Function<Layout, Plan> planner,
        Predicate<String> elects,
        Function<Layout, Map<Setting, String>> settings) {

    /** A job for all topics that changes no configs. */
    public Job(String name, Set<Integer> leaving, Function<Layout, Plan> planner) {
        this(name, leaving, planner, topic -> true, layout -> Map.of());
    }
}
