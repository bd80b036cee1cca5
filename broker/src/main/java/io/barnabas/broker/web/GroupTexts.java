package io.barnabas.broker.web;

import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.RebalanceTables;
import io.barnabas.broker.groupview.GroupRoutes;
import io.barnabas.broker.telemetry.AdminEndpoint.Pages.Answer;
import io.barnabas.protocol.message.ListGroupsRequest;
import io.barnabas.protocol.message.ListGroupsResponse;
import io.barnabas.protocol.message.ListGroupsResponse.ListedGroup;
import io.barnabas.protocol.message.NodeReportRequest;
import io.barnabas.protocol.message.NodeReportResponse;
import io.barnabas.protocol.message.NodeReportResponse.GroupRebalance;

/** The text pages about this broker's groups on a secured cluster. They show what the broker tells the visitor. */
record GroupTexts(Client client, int nodeId) implements GroupRoutes.Source {

    @Override
    public Answer all(int limit) {
        ListGroupsResponse response = client.ask(nodeId, new ListGroupsRequest());
        var listed = new TreeMap<String, ListedGroup>();
        response.groups().forEach(group -> listed.put(group.groupId(), group));
        var rebalances = rebalances(null).stream()
                .collect(Collectors.groupingBy(GroupRebalance::groupId, TreeMap::new, Collectors.toList()));
        return new Answer(200, RebalanceTables.ofGroups(listed, rebalances, id -> "gone or not loaded here", limit));
    }

    @Override
    public Answer one(String groupId) {
        var rebalances = rebalances(groupId);
        return rebalances.isEmpty()
                ? new Answer(404, RebalanceTables.noneSeen("This broker", groupId))
                : new Answer(200, RebalanceTables.ofOneGroup(rebalances));
    }

    private List<GroupRebalance> rebalances(String groupId) {
        NodeReportResponse report =
                client.ask(nodeId, new NodeReportRequest().groupId(groupId).maxRebalances(Integer.MAX_VALUE));
        Client.check(report.errorCode(), null);
        return report.rebalances();
    }
}
