package io.barnabas.broker.coordinator.group.share;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.barnabas.broker.coordinator.group.assignor.MemberSpec;
import io.barnabas.protocol.Uuid;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ShareAssignorTest {
    private static final Uuid FIRST = new Uuid(1, 1);
    private static final Uuid SECOND = new Uuid(2, 2);

    private static Set<Integer> range(int count) {
        return IntStream.range(0, count).boxed().collect(Collectors.toCollection(TreeSet::new));
    }

    private static Map<String, MemberSpec> members(int count, Map<String, Map<Uuid, Set<Integer>>> before) {
        var members = new HashMap<String, MemberSpec>();
        for (int i = 0; i < count; i++) {
            members.put("m" + i, new MemberSpec(null, Set.of(FIRST, SECOND), before.getOrDefault("m" + i, Map.of())));
        }
        return members;
    }

    private static int size(Map<Uuid, Set<Integer>> partitions) {
        return partitions.values().stream().mapToInt(Set::size).sum();
    }

    @Test
    void anyChangeEndsBalancedAndASecondAssignmentMovesNothing() {
        var random = new Random(1);
        Map<String, Map<Uuid, Set<Integer>>> before = Map.of();
        for (int round = 0; round < 3_000; round++) {
            int count = 1 + random.nextInt(25);
            var assignable = Map.of(FIRST, range(1 + random.nextInt(8)), SECOND, range(random.nextInt(8)));
            var after = ShareAssignor.assign(members(count, before), assignable);

            int sharing = (count + size(assignable) - 1) / size(assignable);
            assignable.forEach((topic, partitions) -> partitions.forEach(partition -> assertEquals(
                    sharing,
                    after.values().stream()
                            .filter(own -> own.getOrDefault(topic, Set.of()).contains(partition))
                            .count())));
            var sizes =
                    after.values().stream().mapToInt(ShareAssignorTest::size).summaryStatistics();
            assertEquals((long) sharing * size(assignable), sizes.getSum());
            assertTrue(sizes.getMin() >= 1 && sizes.getMax() - sizes.getMin() <= 1, after.toString());
            before = ShareAssignor.assign(members(count, after), assignable);
            assertEquals(after, before);
        }
    }

    @Test
    void aNewMemberTakesOnlyItsShare() {
        var assignable = Map.of(FIRST, range(12));
        var before = ShareAssignor.assign(members(3, Map.of()), assignable);
        var after = ShareAssignor.assign(members(4, before), assignable);
        before.forEach(
                (id, own) -> assertTrue(own.get(FIRST).containsAll(after.get(id).get(FIRST))));
    }

    @Test
    void withDifferentSubscriptionsEachTopicGoesToAllItsSubscribers() {
        var members = Map.of(
                "a", new MemberSpec(null, Set.of(FIRST), Map.of(SECOND, Set.of(0))),
                "b", new MemberSpec(null, Set.of(FIRST, SECOND), Map.of()));
        assertEquals(
                Map.of("a", Map.of(FIRST, Set.of(0)), "b", Map.of(FIRST, Set.of(0), SECOND, Set.of(0, 1))),
                ShareAssignor.assign(members, Map.of(FIRST, range(1), SECOND, range(2))));
    }
}
