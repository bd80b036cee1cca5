package io.barnabas.broker.coordinator.group;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

import io.barnabas.broker.coordinator.group.streams.tasks.TaskRole;
import io.barnabas.protocol.ErrorCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Members of a streams group come and go in a seeded order, lose responses and are slow to give up tasks, while the log
 * is compacted and loaded again. No task may run twice, and in the end every task must run.
 */
@Tag("slow")
class StreamsReconciliationTest {
    private static final int PARTITIONS = 7;

    @Test
    void noTaskRunsTwiceAndAllRunInTheEnd() {
        for (int seed = 0; seed < 150; seed++) {
            new World(seed).run();
        }
    }

    /** A stream thread. It starts new tasks at once, and gives up old ones at some later time. */
    private static final class Client {
        final String id;
        final String process;
        final String instanceId;
        final Map<Integer, TaskRole> runs = new TreeMap<>();
        Map<Integer, TaskRole> told = Map.of();
        int epoch;
        boolean reports = true;

        Client(String id, String process, String instanceId) {
            this.id = id;
            this.process = process;
            this.instanceId = instanceId;
        }

        List<Integer> running(TaskRole role) {
            return runs.keySet().stream().filter(task -> runs.get(task) == role).toList();
        }

        void revoke() {
            reports |= !runs.equals(told);
            runs.clear();
            runs.putAll(told);
        }
    }

    private static final class World {
        final StreamsDriver driver = new StreamsDriver(PARTITIONS);
        final List<Client> clients = new ArrayList<>();
        final Random random;
        final String where;

        World(int seed) {
            random = new Random(seed);
            where = "seed " + seed;
        }

        void run() {
            for (int step = 0; step < 200; step++) {
                act(step);
                checkNothingRunsTwice();
            }
            for (int round = 0; round < 8; round++) {
                for (var client : clients) {
                    beat(client, false);
                    checkNothingRunsTwice();
                    client.revoke();
                }
            }
            if (!clients.isEmpty()) {
                long processes = clients.stream()
                        .map(client -> client.process)
                        .distinct()
                        .count();
                assertEquals("Stable", driver.describe().groupState(), where);
                assertEquals(PARTITIONS, running(TaskRole.ACTIVE), where);
                assertEquals(PARTITIONS * Math.min(driver.standbys, processes - 1), running(TaskRole.STANDBY), where);
            }
        }

        private long running(TaskRole role) {
            return clients.stream()
                    .mapToLong(client -> client.running(role).size())
                    .sum();
        }

        private void act(int step) {
            int dice = random.nextInt(100);
            if (clients.isEmpty() || dice < 5) {
                clients.add(new Client("m" + step, "p" + random.nextInt(4), random.nextBoolean() ? "i" + step : null));
                return;
            }
            var client = clients.get(random.nextInt(clients.size()));
            if (dice < 8) {
                clients.remove(client);
                driver.hear(StreamsDriver.stay(client.id, -1).instanceId(client.instanceId));
            } else if (dice < 12 && client.instanceId != null) {
                clients.remove(client);
                driver.hear(StreamsDriver.stay(client.id, -2).instanceId(client.instanceId));
                var successor = new Client("m" + step, client.process, client.instanceId);
                clients.add(successor);
                beat(successor, false);
            } else if (dice < 14) {
                driver.standbys = random.nextInt(3);
            } else if (dice < 18) {
                reload();
            } else if (dice < 45) {
                client.revoke();
            } else {
                beat(client, dice < 55);
            }
        }

        private void reload() {
            var before = driver.describe();
            driver.compact(random.nextInt(driver.log.size() + 1));
            driver.failOver();
            var after = driver.describe();
            assertEquals(before.topology(null), after.topology(null), where);
        }

        private void beat(Client client, boolean losesResponse) {
            var request = StreamsDriver.stay(client.id, client.epoch);
            if (client.epoch == 0) {
                request = StreamsDriver.join(client.id).processId(client.process);
            } else if (client.reports) {
                request = StreamsDriver.owning(
                        client.id, client.epoch, client.running(TaskRole.ACTIVE), client.running(TaskRole.STANDBY));
            }
            var response = driver.hear(request.instanceId(client.instanceId));
            client.reports = losesResponse;
            if (losesResponse) {
                return;
            } else if (response.errorCode() != 0) {
                giveUp(client, ErrorCode.of(response.errorCode()));
                return;
            }
            client.epoch = response.memberEpoch();
            if (response.activeTasks() != null) {
                var told = new TreeMap<Integer, TaskRole>();
                StreamsDriver.partitions(response.standbyTasks()).forEach(task -> told.put(task, TaskRole.STANDBY));
                StreamsDriver.partitions(response.activeTasks()).forEach(task -> told.put(task, TaskRole.ACTIVE));
                client.told = told;
                var before = Map.copyOf(client.runs);
                told.forEach((task, role) ->
                        client.runs.merge(task, role, (was, now) -> was == TaskRole.ACTIVE ? was : now));
                client.reports = !client.runs.equals(before);
            }
        }

        private void giveUp(Client client, ErrorCode error) {
            assertEquals(ErrorCode.FENCED_MEMBER_EPOCH, error, where);
            client.told = Map.of();
            client.revoke();
            client.epoch = 0;
        }

        private void checkNothingRunsTwice() {
            var active = new HashSet<Integer>();
            var inProcess = new HashSet<String>();
            for (var client : clients) {
                client.runs.forEach((task, role) -> {
                    assertTrue(role != TaskRole.ACTIVE || active.add(task), where + ": two members run " + task);
                    assertTrue(inProcess.add(client.process + " " + task), where + ": a process has twice " + task);
                });
            }
        }
    }
}
