package io.barnabas.broker.client.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.barnabas.broker.client.admin.ReplicaDamage;
import io.barnabas.protocol.damage.RepairState;

/** Names the records that no replica has, the replicas that are damaged, and the disks on which some were. */
record DamageFindings(HealthCheck.HealthFacts facts) {
    private static final int MOST_EXAMPLES = 3;

    List<Finding> all() {
        var findings = new ArrayList<Finding>();
        grouped(ReplicaDamage::isLost, each -> each.partition().topic())
                .forEach((topic, damage) -> findings.add(lost(topic, damage)));
        grouped(each -> !each.isLost() && !each.state().isOver(), ReplicaDamage::nodeId)
                .forEach((node, damage) -> findings.add(damaged(node, damage)));
        grouped(each -> each.state() == RepairState.REPAIRED, ReplicaDamage::nodeId)
                .forEach((node, damage) -> findings.add(repaired(node, damage)));
        return findings;
    }

    private <K extends Comparable<K>> Map<K, List<ReplicaDamage>> grouped(
            Predicate<ReplicaDamage> isWanted, Function<ReplicaDamage, K> key) {
        return ReplicaDamage.in(facts.nodes()).stream()
                .filter(isWanted)
                .collect(Collectors.groupingBy(key, TreeMap::new, Collectors.toList()));
    }

    private static Finding lost(String topic, List<ReplicaDamage> damage) {
        return finding(
                FindingKind.RECORDS_LOST,
                Severity.CRITICAL,
                "No replica has some records of %s, so consumers stop before them.",
                damage,
                Remedy.on(
                        "If you have a copy of the segment file, put it back. Otherwise give these records up, so that clients go on without them. An older backup may still have them.",
                        "damage give-up",
                        List.of(topic)));
    }

    private static Finding damaged(int node, List<ReplicaDamage> damage) {
        return finding(
                FindingKind.REPLICA_DAMAGED,
                Severity.WARNING,
                "Node " + node + " has damaged files of %s, and has not repaired them yet.",
                damage,
                Remedy.run(
                        "Give it what it waits for: a replica, the object store or disk space. The repair then goes on by itself.",
                        "damage",
                        "list"));
    }

    private Finding repaired(int node, List<ReplicaDamage> damage) {
        return finding(
                FindingKind.REPLICA_REPAIRED,
                Severity.WARNING,
                "Node " + node + " has repaired files of %s in the last 7 days. Its disk may be failing.",
                damage,
                testDisk(node),
                Remedy.run(
                        "If you trust the disk, keep this finding out of the exit code until it ends.",
                        "doctor",
                        "--accept",
                        FindingKind.REPLICA_REPAIRED.id()));
    }

    private Remedy testDisk(int node) {
        var advice = "Unless somebody has deleted the files, test the disk.";
        boolean isOnlyController =
                !facts.nodes().get(node).metadataDisk().path().isEmpty();
        return isOnlyController
                ? Remedy.byHand(advice)
                : Remedy.run(
                        advice + " This reads all logs of the node.",
                        "damage",
                        "check",
                        "--broker",
                        String.valueOf(node));
    }

    /** @param summary has {@code %s} in place of the partitions */
    private static Finding finding(
            FindingKind kind, Severity severity, String summary, List<ReplicaDamage> damage, Remedy... remedies) {
        var names = damage.stream()
                .map(each -> each.partition().toString())
                .distinct()
                .toList();
        var examples = damage.stream()
                .limit(MOST_EXAMPLES)
                .map(ReplicaDamage::sentence)
                .toList();
        return new Finding(kind, severity, summary.formatted(Phrases.some(names)), names, examples, List.of(remedies));
    }
}
