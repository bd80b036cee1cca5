package io.barnabas.broker.coordinator.group.streams.tasks;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Checks the promises of the assignor on seeded random groups whose members come and go. */
class StickyAssignorTest {
    private static boolean isStateful(StreamsTask task) {
        return !task.subtopology().equals("0");
    }

    @Test
    void everyAssignmentIsCompleteBalancedAndSticky() {
        for (int seed = 0; seed < 300; seed++) {
            var random = new Random(seed);
            var tasks = tasks(random.ints(1 + random.nextInt(4), 1, 12).toArray());
            var processes = new TreeMap<String, String>();
            Map<String, Map<StreamsTask, TaskRole>> last = Map.of();
            for (int round = 0; round < 8; round++) {
                processes.keySet().removeIf(member -> random.nextInt(5) == 0);
                do {
                    processes.put("m" + random.nextInt(1_000), "p" + random.nextInt(5));
                } while (random.nextBoolean());
                int standbys = random.nextInt(3);
                var next = assign(processes, last, tasks, standbys);
                String where = "seed " + seed + ", round " + round;
                checkCopies(next, processes, tasks, standbys, where);
                checkBalanceAndMoves(last, next, tasks.size(), where);
                assertEquals(owners(next), owners(assign(processes, next, tasks, standbys)), where);
                last = next;
            }
        }
    }

    private static void checkCopies(
            Map<String, Map<StreamsTask, TaskRole>> next,
            Map<String, String> processes,
            List<StreamsTask> tasks,
            int standbys,
            String where) {
        int possible = Math.min(standbys, new HashSet<>(processes.values()).size() - 1);
        for (var task : tasks) {
            var holders = next.keySet().stream()
                    .filter(member -> next.get(member).containsKey(task))
                    .toList();
            assertEquals(1 + (isStateful(task) ? possible : 0), holders.size(), where);
            assertEquals(
                    holders.size(),
                    holders.stream().map(processes::get).distinct().count(),
                    where);
            assertEquals(
                    1,
                    holders.stream()
                            .filter(member -> next.get(member).get(task) == TaskRole.ACTIVE)
                            .count(),
                    where);
        }
    }

    /** No balanced assignment would leave more active tasks where they were. */
    private static void checkBalanceAndMoves(
            Map<String, Map<StreamsTask, TaskRole>> last,
            Map<String, Map<StreamsTask, TaskRole>> next,
            int tasks,
            String where) {
        int share = tasks / next.size();
        int mayKeep = 0;
        int aboveShare = 0;
        int kept = 0;
        for (var member : next.entrySet()) {
            var now = TaskRole.ACTIVE.in(member.getValue());
            var before = TaskRole.ACTIVE.in(last.getOrDefault(member.getKey(), Map.of()));
            assertTrue(now.size() == share || now.size() == share + 1, where);
            mayKeep += Math.min(share, before.size());
            aboveShare += before.size() > share ? 1 : 0;
            kept += (int) before.stream().filter(now::contains).count();
        }
        assertEquals(mayKeep + Math.min(aboveShare, tasks % next.size()), kept, where);
    }

    @Test
    void eachSubtopologyIsSpreadOverTheProcesses() {
        var assignment = assign(Map.of("a", "p", "b", "q"), Map.of(), tasks(4, 4), 0);
        for (var tasks : assignment.values()) {
            assertEquals(
                    2,
                    tasks.keySet().stream()
                            .filter(StickyAssignorTest::isStateful)
                            .count());
        }
    }

    @Test
    void theTasksOfALostProcessGoToTheirStandbys() {
        var tasks = tasks(0, 3);
        var last = Map.of(
                "a",
                Map.of(tasks.get(0), TaskRole.ACTIVE),
                "b",
                Map.of(tasks.get(1), TaskRole.ACTIVE, tasks.get(2), TaskRole.STANDBY));
        var next = assign(Map.of("a", "p", "b", "q"), last, tasks, 1);
        assertEquals("b", owners(next).get(tasks.get(2)));
    }

    @Test
    void aTaskGoesToTheProcessWhoseStateIsFurthest() {
        var tasks = tasks(0, 3);
        var members = List.of(
                new StickyAssignor.Member("a", "p", Map.of(), Map.of(tasks.get(0), 5L, tasks.get(1), 5L)),
                new StickyAssignor.Member("b", "q", Map.of(), Map.of(tasks.get(0), 9L, tasks.get(1), 9L)),
                new StickyAssignor.Member("c", "q", Map.of(), Map.of()));
        var owners = owners(StickyAssignor.assign(members, tasks, StickyAssignorTest::isStateful, 0));
        assertEquals("b", owners.get(tasks.get(0)));
        assertEquals("c", owners.get(tasks.get(1)));
    }

    private static Map<String, Map<StreamsTask, TaskRole>> assign(
            Map<String, String> processes,
            Map<String, Map<StreamsTask, TaskRole>> last,
            List<StreamsTask> tasks,
            int standbys) {
        var members = processes.keySet().stream()
                .map(id -> new StickyAssignor.Member(id, processes.get(id), last.getOrDefault(id, Map.of()), Map.of()))
                .toList();
        return StickyAssignor.assign(members, tasks, StickyAssignorTest::isStateful, standbys);
    }

    private static Map<StreamsTask, String> owners(Map<String, Map<StreamsTask, TaskRole>> assignment) {
        var owners = new HashMap<StreamsTask, String>();
        assignment.forEach((member, tasks) -> TaskRole.ACTIVE.in(tasks).forEach(task -> owners.put(task, member)));
        return owners;
    }

    private static List<StreamsTask> tasks(int... counts) {
        var tasks = new ArrayList<StreamsTask>();
        for (int subtopology = 0; subtopology < counts.length; subtopology++) {
            for (int partition = 0; partition < counts[subtopology]; partition++) {
                tasks.add(new StreamsTask(Integer.toString(subtopology), partition));
            }
        }
        return tasks;
    }
}
