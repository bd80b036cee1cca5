package io.barnabas.broker.groupview;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.barnabas.broker.admin.AdminEndpoint;
import io.barnabas.broker.client.admin.RebalanceTables;
import io.barnabas.broker.groups.GroupCoordinator;
import io.barnabas.broker.groups.RebalanceEntry;
import io.barnabas.broker.groupview.GroupRoutes.Answer;
import io.barnabas.protocol.message.ListGroupsResponse.ListedGroup;
import io.barnabas.protocol.message.NodeReportResponse.GroupRebalance;

/**
 * Serves pages about groups on the admin endpoint. {@code /groups} shows the groups that this broker coordinates and
 * their last rebalances; {@code ?limit=} says how many groups. {@code /groups/NAME/rebalances} shows the last
 * rebalances of one group. The pages are tables for people. Any thread; a call
 * waits for the workers.
 */
public final class GroupPages implements GroupRoutes.Source {
    private static final long WAIT_MS = 5_000;

    private final GroupCoordinator groups;

    public GroupPages(GroupCoordinator groups) {
        this.groups = groups;
    }

    public void addTo(AdminEndpoint endpoint) {
        for (var path : GroupRoutes.PATHS) {
            endpoint.addTextPage(path, call -> Optional.ofNullable(
                            page(call.uri().getRawPath(), call.uri().getRawQuery()))
                    .map(Answer::reply));
        }
    }

    Answer page(String path, String query) {
        return GroupRoutes.page(path, query, this);
    }

    @Override
    public Answer all(int limit) {
        var asked = new TreeMap<Integer, CompletableFuture<Optional<List<ListedGroup>>>>();
        for (int partition : groups.partitions()) {
            asked.put(
                    partition,
                    groups.read(
                            partition,
                            shard -> Optional.of(shard.list(List.of(), List.of())),
                            notLoaded -> Optional.empty()));
        }
        var listed = new TreeMap<String, ListedGroup>();
        var loaded = new TreeSet<Integer>();
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WAIT_MS);
        try {
            for (var answer : asked.entrySet()) {
                var found = answer.getValue().get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
                if (found.isPresent()) {
                    loaded.add(answer.getKey());
                    found.get().forEach(group -> listed.put(group.groupId(), group));
                }
            }
        } catch (TimeoutException | ExecutionException e) {
            return new Answer(503, "The group coordinator does not answer: " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Answer(503, "The broker is shutting down.");
        }
        var rebalances = new TreeMap<String, List<GroupRebalance>>();
        groups.rebalances().all().forEach((id, entries) -> rebalances.put(id, reports(id, entries)));
        return new Answer(200, RebalanceTables.ofGroups(listed, rebalances, id -> absent(id, loaded), limit));
    }

    private String absent(String groupId, Set<Integer> loaded) {
        return loaded.contains(groups.partitionOf(groupId)) ? "gone" : "not loaded here";
    }

    @Override
    public Answer one(String id) {
        var entries = groups.rebalances().of(id);
        return entries.isEmpty()
                ? new Answer(404, RebalanceTables.noneSeen("This broker", id))
                : new Answer(200, RebalanceTables.ofOneGroup(reports(id, entries)));
    }

    private static List<GroupRebalance> reports(String groupId, List<RebalanceEntry> entries) {
        return entries.stream().map(entry -> entry.report(groupId)).toList();
    }
}
