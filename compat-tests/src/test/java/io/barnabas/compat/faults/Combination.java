package io.barnabas.compat.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

import static io.barnabas.compat.faults.Scene.RECOVERY;

/** One fault on one target, while clients of all kinds work. A row of the table. */
record Combination(Fault fault, Target target) {
    static List<Combination> all() {
        var all = new ArrayList<Combination>();
        for (var fault : Fault.all()) {
            for (var target : Target.values()) {
                if (fault.suits(target)) {
                    all.add(new Combination(fault, target));
                }
            }
        }
        return all;
    }

    /** The result for one kind of client. */
    record Verdict(List<String> contradictions, List<String> notes, Duration longestPause) {
        boolean isGood() {
            return contradictions.isEmpty();
        }
    }

    /** The roles of the nodes during the fault. */
    record Roles(Set<Integer> victims, int leader, Set<Integer> coordinators) {}

    private Roles roles(int controller) {
        int second = controller % Nodes.COUNT + 1;
        int third = second % Nodes.COUNT + 1;
        return switch (target) {
            case LEADER -> new Roles(Set.of(second), second, Set.of(controller, third));
            case FOLLOWER -> new Roles(Set.of(second), third, Set.of(controller, third));
            case CONTROLLER -> new Roles(Set.of(controller), second, Set.of(second, third));
            case COORDINATOR -> new Roles(Set.of(second), third, Set.of(second));
            case TWO -> new Roles(Set.of(controller, second), second, Set.of(controller, second));
        };
    }

    /** @return a verdict for each kind of client */
    Map<String, Verdict> run(Nodes nodes, String name) throws Exception {
        return run(nodes, name, roles(nodes.controller()), Duration.ZERO);
    }

    /** Like the other {@code run}, with given roles, and with producers that pause after each step. */
    Map<String, Verdict> run(Nodes nodes, String name, Roles roles, Duration pause) throws Exception {
        var replicas = new ArrayList<>(List.of(roles.leader()));
        IntStream.rangeClosed(1, Nodes.COUNT).filter(id -> id != roles.leader()).forEach(replicas::add);
        var entrance = nodes.entrance();
        var workloads = new LinkedHashMap<String, Workload>();
        workloads.put("acks=all", new PlainWorkload(entrance, name + "-plain", false));
        var shared = new PlainWorkload(entrance, name + "-idempotent", true);
        workloads.put("idempotent", shared);
        var transactionalId = nodes.nameCoordinatedBy(roles.coordinators(), "__transaction_state", name + "-id");
        var group = nodes.nameCoordinatedBy(roles.coordinators(), "__consumer_offsets", name + "-offsets");
        workloads.put(
                "transactional", new TransactionalWorkload(entrance, name + "-transactional", transactionalId, group));
        var sharers = new ShareReaders(
                nodes, shared, nodes.nameCoordinatedBy(roles.coordinators(), "__consumer_offsets", name + "-sharers"));
        var readers = new ArrayList<Reader>();
        for (var workload : workloads.values()) {
            nodes.create(workload.topic, Workload.PARTITIONS, replicas);
            readers.add(new Reader(
                    workload, nodes.nameCoordinatedBy(roles.coordinators(), "__consumer_offsets", workload.topic)));
        }

        workloads.values().forEach(workload -> workload.slowDown(pause));
        workloads.values().forEach(Workload::start);
        readers.forEach(Reader::start);
        sharers.start();
        try {
            var victims = roles.victims().stream().map(nodes::node).toList();
            strike(new Scene(nodes, target, victims, workloads), sharers);
            var verdicts = judge(nodes, workloads, readers);
            verdicts.put("share group", sharers.judge());
            nodes.delete(
                    workloads.values().stream().map(workload -> workload.topic).toList());
            return verdicts;
        } finally {
            sharers.stop();
            workloads.values().forEach(Workload::stop);
            readers.forEach(Reader::stop);
        }
    }

    private void strike(Scene scene, ShareReaders sharers) throws Exception {
        sharers.awaitStart();
        scene.awaitSteps();
        sharers.faultBegins();
        scene.workloads().values().forEach(workload -> workload.history.forgetPauses());
        fault.cause(scene);
        scene.awaitSteps();
        scene.nodes().awaitInSync(RECOVERY);
        scene.awaitSteps();
    }

    private static Map<String, Verdict> judge(Nodes nodes, Map<String, Workload> workloads, List<Reader> readers)
            throws Exception {
        workloads.values().forEach(Workload::stop);
        for (var workload : workloads.values()) {
            workload.awaitEnd();
        }
        nodes.awaitInSync(RECOVERY);
        var verdicts = new LinkedHashMap<String, Verdict>();
        int index = 0;
        for (var workload : workloads.entrySet()) {
            var history = workload.getValue().history;
            var log = workload.getValue().read();
            var found = new ArrayList<String>();
            var reader = readers.get(index++);
            try {
                Nodes.await("the consumer", Duration.ofSeconds(30), () -> {
                    var behind = log.entrySet().stream()
                            .filter(partition -> !partition.getValue().isEmpty()
                                    && reader.positions().getOrDefault(partition.getKey(), 0L)
                                            <= partition.getValue().lastKey())
                            .map(Map.Entry::getKey)
                            .toList();
                    return behind.isEmpty()
                            ? Optional.empty()
                            : Optional.of("it has not read all of partitions " + behind);
                });
            } catch (IOException late) {
                found.add(late.getMessage());
            }
            reader.stop();
            reader.awaitEnd();
            found.addAll(history.contradictions(log));
            found.addAll(workload.getValue().judge(log));
            found.addAll(nodes.differingReplicas(workload.getValue().topic, Workload.PARTITIONS));
            verdicts.put(
                    workload.getKey(),
                    new Verdict(found, history.notes(), Duration.ofNanos(history.longestPauseNanos())));
        }
        return verdicts;
    }

    @Override
    public String toString() {
        return fault + ", " + target;
    }
}
