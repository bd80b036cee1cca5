package io.barnabas.broker.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import io.barnabas.protocol.TopicPartition;

/** The ways in which the leader of a classic group shares out partitions. Kafka's consumers know them by these names. */
public enum ClassicAssignor {
    RANGE("range"),
    COOPERATIVE_STICKY("cooperative-sticky"),
    ROUND_ROBIN("roundrobin"),
    STICKY("sticky");

    /**
     * What a member has told the leader.
     *
     * @param instanceId null unless the member is static
     * @param owned the partitions that it goes on reading during the rebalance
     */
    public record Member(String id, String instanceId, Set<String> topics, Set<TopicPartition> owned) {}

    /** Static members come first, so that they get the same partitions after a restart with a new member id. */
    private static final Comparator<Member> ORDER = Comparator.comparing(
                    Member::instanceId, Comparator.nullsLast(Comparator.<String>naturalOrder()))
            .thenComparing(Member::id);

    private final String protocolName;

    ClassicAssignor(String protocolName) {
        this.protocolName = protocolName;
    }

    public String protocolName() {
        return protocolName;
    }

    /**
     * Returns the partitions of each member by its id.
     *
     * @param sizes the number of partitions of each topic
     */
    public Map<String, List<TopicPartition>> assign(Collection<Member> unordered, Map<String, Integer> sizes) {
        var members = unordered.stream().sorted(ORDER).toList();
        Map<String, List<TopicPartition>> shares = new HashMap<>();
        members.forEach(member -> shares.put(member.id(), new ArrayList<>()));
        Map<TopicPartition, List<Member>> readers = new TreeMap<>();
        sizes.forEach((topic, size) -> {
            var subscribers = members.stream()
                    .filter(member -> member.topics().contains(topic))
                    .toList();
            for (int index = 0; index < size && !subscribers.isEmpty(); index++) {
                readers.put(new TopicPartition(topic, index), subscribers);
            }
        });
        switch (this) {
            case RANGE -> inRanges(readers, sizes, shares);
            case ROUND_ROBIN -> inTurn(readers, members, shares);
            case COOPERATIVE_STICKY, STICKY -> evenly(readers, members, shares);
        }
        if (this == COOPERATIVE_STICKY) {
            withholdOwned(members, shares);
        }
        return shares;
    }

    private static void inRanges(
            Map<TopicPartition, List<Member>> readers,
            Map<String, Integer> sizes,
            Map<String, List<TopicPartition>> shares) {
        readers.forEach((partition, subscribers) -> {
            int size = sizes.get(partition.topic());
            int each = size / subscribers.size();
            int longer = size % subscribers.size();
            int index = partition.partition();
            int reader = index < longer * (each + 1) ? index / (each + 1) : (index - longer) / each;
            shares.get(subscribers.get(reader).id()).add(partition);
        });
    }

    private static void inTurn(
            Map<TopicPartition, List<Member>> readers, List<Member> members, Map<String, List<TopicPartition>> shares) {
        int turn = 0;
        for (var partition : readers.keySet()) {
            while (!members.get(turn).topics().contains(partition.topic())) {
                turn = (turn + 1) % members.size();
            }
            shares.get(members.get(turn).id()).add(partition);
            turn = (turn + 1) % members.size();
        }
    }

    /** Leaves partitions with their owners, gives the others to the least busy, and moves as few as balance needs. */
    private static void evenly(
            Map<TopicPartition, List<Member>> readers, List<Member> members, Map<String, List<TopicPartition>> shares) {
        var byLoad = Comparator.<Member>comparingInt(
                member -> shares.get(member.id()).size());
        List<TopicPartition> free = new ArrayList<>();
        readers.forEach((partition, subscribers) -> subscribers.stream()
                .filter(member -> member.owned().contains(partition))
                .findFirst()
                .ifPresentOrElse(owner -> shares.get(owner.id()).add(partition), () -> free.add(partition)));
        for (var partition : free) {
            var idlest = readers.get(partition).stream().min(byLoad).orElseThrow();
            shares.get(idlest.id()).add(partition);
        }
        boolean hasMoved = true;
        while (hasMoved) {
            hasMoved = false;
            for (var member : members.stream().sorted(byLoad.reversed()).toList()) {
                var share = shares.get(member.id());
                // The partitions that the member does not own yet are at the end.
                for (int place = share.size() - 1; place >= 0 && !hasMoved; place--) {
                    var idlest =
                            readers.get(share.get(place)).stream().min(byLoad).orElseThrow();
                    if (shares.get(idlest.id()).size() + 1 < share.size()) {
                        shares.get(idlest.id()).add(share.remove(place));
                        hasMoved = true;
                    }
                }
            }
        }
    }

    /** A partition goes to nobody until its owner has given it up, which makes the owner start another rebalance. */
    private static void withholdOwned(List<Member> members, Map<String, List<TopicPartition>> shares) {
        Set<TopicPartition> owned = new HashSet<>();
        members.forEach(member -> owned.addAll(member.owned()));
        for (var member : members) {
            shares.get(member.id())
                    .removeIf(partition ->
                            owned.contains(partition) && !member.owned().contains(partition));
        }
    }
}
