package io.barnabas.broker.client.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

import io.barnabas.broker.client.admin.ReplicaDamage;
import io.barnabas.protocol.damage.RepairState;

/** Names the records that no replica has, the replicas that are damaged, and the disks on which some were. */
record DamageFindings(HealthCheck.HealthFacts facts) {
    private static final int MOST_EXAMPLES = 3;

    List<Finding> all() {
        var damage = ReplicaDamage.in(facts.brokers());
        var findings = new ArrayList<Finding>();
        damage.stream()
                .filter(ReplicaDamage::isLost)
                .map(each -> each.partition().topic())
                .distinct()
                .forEach(topic -> findings.add(lost(
                        topic,
                        those(
                                damage,
                                each -> each.isLost()
                                        && each.partition().topic().equals(topic)))));
        for (int node : facts.brokers().keySet()) {
            var here = those(damage, each -> each.nodeId() == node && !each.isLost());
            damaged(node, those(here, each -> !each.state().isOver())).ifPresent(findings::add);
            repaired(node, those(here, each -> each.state() == RepairState.REPAIRED))
                    .ifPresent(findings::add);
        }
        return findings;
    }

    private static List<ReplicaDamage> those(List<ReplicaDamage> damage, Predicate<ReplicaDamage> isWanted) {
        return damage.stream().filter(isWanted).toList();
    }

    private static Finding lost(String topic, List<ReplicaDamage> damage) {
        return new Finding(
                FindingKind.RECORDS_LOST,
                Severity.CRITICAL,
                "No replica has some records of " + Phrases.some(names(damage)) + ", so consumers stop before them.",
                names(damage),
                examples(damage),
                List.of(Remedy.on(
                        "Give these records up, so that consumers go on without them. A backup may still have them.",
                        "damage give-up",
                        List.of(topic))));
    }

    private static Optional<Finding> damaged(int node, List<ReplicaDamage> damage) {
        return damage.stream()
                .findAny()
                .map(any -> new Finding(
                        FindingKind.REPLICA_DAMAGED,
                        Severity.WARNING,
                        "Node " + node + " has damaged files of " + Phrases.some(names(damage))
                                + ", and has not repaired them yet.",
                        names(damage),
                        examples(damage),
                        List.of(Remedy.run(
                                "Bring back the replicas that it waits for. The repair then goes on by itself.",
                                "damage",
                                "list"))));
    }

    private static Optional<Finding> repaired(int node, List<ReplicaDamage> damage) {
        return damage.stream()
                .findAny()
                .map(any -> new Finding(
                        FindingKind.REPLICA_REPAIRED,
                        Severity.WARNING,
                        "Node " + node + " has repaired files of " + Phrases.some(names(damage))
                                + " in the last 7 days. Its disk may be failing.",
                        names(damage),
                        examples(damage),
                        List.of(Remedy.run(
                                "Unless somebody has deleted the files, test the disk. This reads all logs of the node.",
                                "damage",
                                "check",
                                "--broker",
                                String.valueOf(node)))));
    }

    private static List<String> names(List<ReplicaDamage> damage) {
        return damage.stream()
                .map(each -> each.partition().toString())
                .distinct()
                .toList();
    }

    private static List<String> examples(List<ReplicaDamage> damage) {
        return damage.stream().limit(MOST_EXAMPLES).map(ReplicaDamage::sentence).toList();
    }
}
