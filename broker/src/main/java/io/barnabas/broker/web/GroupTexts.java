package io.barnabas.broker.web;

import java.util.TreeMap;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.admin.RebalanceTables;
import io.barnabas.broker.groupview.GroupRoutes;
import io.barnabas.broker.groupview.GroupRoutes.Answer;
import io.barnabas.protocol.message.ListGroupsResponse.ListedGroup;
import io.barnabas.protocol.message.NodeReportResponse.GroupRebalance;

/** The text pages about this broker's groups on a secured cluster. They show what the broker tells the visitor. */
record GroupTexts(Client client, int nodeId) implements GroupRoutes.Source {

    @Override
    public Answer all(int limit) {
        var response = client.groups().listAt(nodeId);
        var listed = new TreeMap<String, ListedGroup>();
        response.groups().forEach(group -> listed.put(group.groupId(), group));
        var rebalances = client.reports().rebalances(nodeId, null).stream()
                .collect(Collectors.groupingBy(GroupRebalance::groupId, TreeMap::new, Collectors.toList()));
        return new Answer(200, RebalanceTables.ofGroups(listed, rebalances, id -> "gone or not loaded here", limit));
    }

    @Override
    public Answer one(String groupId) {
        var rebalances = client.reports().rebalances(nodeId, groupId);
        return rebalances.isEmpty()
                ? new Answer(404, RebalanceTables.noneSeen("This broker", groupId))
                : new Answer(200, RebalanceTables.ofOneGroup(rebalances));
    }
}
