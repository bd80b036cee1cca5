package io.barnabas.broker.coordinator.group.share;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import io.barnabas.broker.coordinator.group.assignor.MemberSpec;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.Uuid;

/**
 * The assignor {@code simple}. Each partition goes to ceil(members / partitions) members, so that nobody is idle. The
 * members' counts differ by at most one, and within that balance they keep what they had. If the members subscribe to
 * different topics, this holds for each topic and its subscribers.
 */
final class ShareAssignor {
    static final String NAME = "simple";

    private final Map<String, MemberSpec> members;
    private final Map<Uuid, Set<Integer>> assignable;
    private final Map<String, Map<Uuid, Set<Integer>>> result = new TreeMap<>();
    private final Map<String, Integer> totals = new HashMap<>();

    private ShareAssignor(Map<String, MemberSpec> members, Map<Uuid, Set<Integer>> assignable) {
        this.members = new TreeMap<>(members);
        this.assignable = assignable;
    }

    /** Returns the partitions of each member. Partitions that are not {@code assignable} go to nobody. */
    static Map<String, Map<Uuid, Set<Integer>>> assign(
            Map<String, MemberSpec> members, Map<Uuid, Set<Integer>> assignable) {
        return new ShareAssignor(members, assignable).assign();
    }

    private Map<String, Map<Uuid, Set<Integer>>> assign() {
        var subscribers = new TreeMap<Uuid, List<String>>();
        members.forEach((id, member) -> {
            result.put(id, new TreeMap<>());
            totals.put(id, 0);
            member.topics().forEach(topic -> subscribers
                    .computeIfAbsent(topic, missing -> new ArrayList<>())
                    .add(id));
        });
        if (subscribers.values().stream().allMatch(ids -> ids.size() == members.size())) {
            spread(new ArrayList<>(members.keySet()), subscribers.keySet());
        } else {
            subscribers.forEach((topic, ids) -> spread(ids, Set.of(topic)));
        }
        return result;
    }

    private void spread(List<String> ids, Set<Uuid> topics) {
        var places = new ArrayList<PartitionId>();
        for (var topic : topics) {
            assignable
                    .getOrDefault(topic, Set.of())
                    .forEach(partition -> places.add(new PartitionId(topic, partition)));
        }
        if (places.isEmpty()) {
            return;
        }
        // Those who have least from other topics get the larger shares.
        ids.sort(Comparator.comparing(totals::get));
        new Pool(ids, topics, places).fill();
    }

    /** Members that share some partitions evenly. */
    private final class Pool {
        private final List<String> ids;
        private final Set<Uuid> topics;
        /** For each partition that still lacks members, how many. */
        private final Map<PartitionId, Integer> open = new LinkedHashMap<>();

        private final Map<String, Integer> counts = new HashMap<>();
        private final int share;
        /** How many more members get one partition more than the share. */
        private int extras;

        Pool(List<String> ids, Set<Uuid> topics, List<PartitionId> places) {
            this.ids = ids;
            this.topics = topics;
            int sharing = (ids.size() + places.size() - 1) / places.size();
            places.forEach(place -> open.put(place, sharing));
            ids.forEach(id -> counts.put(id, 0));
            share = sharing * places.size() / ids.size();
            extras = sharing * places.size() % ids.size();
        }

        void fill() {
            ids.forEach(id -> keep(id, share));
            for (String id : ids) {
                if (extras > 0 && counts.get(id) == share) {
                    keep(id, share + 1);
                    extras -= counts.get(id) - share;
                }
            }
            // If partitions are shared, the share is 1. So nobody here has the partition that it gets.
            var wanting = new ArrayDeque<>(ids);
            while (!wanting.isEmpty()) {
                String id = wanting.remove();
                if (counts.get(id) < share) {
                    give(id, open.keySet().iterator().next());
                    wanting.add(id);
                }
            }
            // There are always more members without an extra than members that have a given partition.
            while (!open.isEmpty()) {
                var place = open.keySet().iterator().next();
                var taker = ids.stream().filter(id -> counts.get(id) == share && !has(id, place));
                give(taker.findFirst().orElseThrow(), place);
            }
        }

        private void keep(String id, int most) {
            for (var topic : topics) {
                for (int partition : members.get(id).owned().getOrDefault(topic, Set.of())) {
                    var place = new PartitionId(topic, partition);
                    if (counts.get(id) < most && open.containsKey(place) && !has(id, place)) {
                        give(id, place);
                    }
                }
            }
        }

        private boolean has(String id, PartitionId place) {
            return result.get(id).getOrDefault(place.topicId(), Set.of()).contains(place.partition());
        }

        private void give(String id, PartitionId place) {
            result.get(id)
                    .computeIfAbsent(place.topicId(), topic -> new TreeSet<>())
                    .add(place.partition());
            counts.merge(id, 1, Integer::sum);
            totals.merge(id, 1, Integer::sum);
            open.compute(place, (same, lacking) -> lacking == 1 ? null : lacking - 1);
        }
    }
}
