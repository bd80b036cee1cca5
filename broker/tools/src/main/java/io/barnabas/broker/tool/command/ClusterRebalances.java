package io.barnabas.broker.tool.command;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.admin.RebalanceTables;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ListGroupsResponse.ListedGroup;
import io.barnabas.protocol.message.NodeReportResponse.GroupRebalance;

/** The groups of all brokers with their rebalances, from ListGroups and NodeReport. */
final class ClusterRebalances {
    private final Map<String, ListedGroup> listed = new HashMap<>();
    private final List<GroupRebalance> rebalances = new ArrayList<>();
    /** Whether each coordinator has listed its groups. */
    private boolean isComplete = true;

    private ClusterRebalances() {}

    /**
     * Asks each broker.
     *
     * @param group the only one whose rebalances are wanted
     * @param warnings gets a sentence for each broker that does not answer
     * @throws ApiException if none answers
     */
    static ClusterRebalances ask(Client client, Optional<String> group, Consumer<String> warnings) {
        var found = new ClusterRebalances();
        var brokers = client.brokers();
        int failures = 0;
        for (var broker : brokers) {
            try {
                found.add(client, broker.nodeId(), group);
            } catch (ApiException e) {
                failures++;
                found.isComplete = false;
                warnings.accept("The groups of broker " + broker.nodeId() + " are missing. " + e.getMessage());
            }
        }
        if (failures == brokers.size()) {
            throw new ApiException(
                    ErrorCode.BROKER_NOT_AVAILABLE,
                    "No broker has reported its rebalances. Only brokers of Barnabas can do this.");
        }
        found.rebalances.sort(Comparator.comparingLong(GroupRebalance::beganMs));
        return found;
    }

    private void add(Client client, int broker, Optional<String> group) {
        rebalances.addAll(client.reports().rebalances(broker, group.orElse(null)));
        var groups = client.groups().listAt(broker);
        isComplete &= groups.errorCode() == ErrorCode.NONE.code();
        groups.groups().forEach(each -> listed.put(each.groupId(), each));
    }

    String ofGroups(int limit) {
        var byGroup = rebalances.stream().collect(Collectors.groupingBy(GroupRebalance::groupId));
        return RebalanceTables.ofGroups(listed, byGroup, id -> isComplete ? "gone" : "not loaded here", limit);
    }

    String ofOneGroup(String id) {
        if (rebalances.isEmpty()) {
            throw new ApiException(ErrorCode.GROUP_ID_NOT_FOUND, RebalanceTables.noneSeen("The cluster", id));
        }
        return RebalanceTables.ofOneGroup(rebalances);
    }
}
