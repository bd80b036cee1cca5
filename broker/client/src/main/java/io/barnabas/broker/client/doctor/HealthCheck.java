package io.barnabas.broker.client.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.TieringAdmin;
import io.barnabas.broker.client.TieringReport;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.NodeReportResponse;
import io.barnabas.protocol.message.NodeReportResponse.NodeHealth;

/** Asks each node about its disks, clock, memory, connections, certificates, backups and audit log. */
final class HealthCheck implements Check<HealthCheck.HealthFacts> {
    /** @param nodes the brokers and controllers that have reported their health */
    record HealthFacts(
            SortedMap<Integer, NodeHealth> nodes,
            TieringReport store,
            UploadLags uploads,
            List<TightDisk> disks,
            ClockFindings clocks) {}

    @Override
    public String subject() {
        return "disks, memory, certificates and backups";
    }

    @Override
    public HealthFacts read(Client client, ClusterSnapshot cluster, Consumer<Unchecked> unchecked) {
        var nodes = ofBrokers(client, cluster, unchecked);
        var aheadMs = aheadMs(nodes, client.clock().wallClockMs());
        var store = new TieringAdmin(client).withoutPartitions(cluster.answering());
        var storeUnknown = nodes.keySet().stream()
                .filter(id -> !store.access().containsKey(id))
                .toList();
        if (!storeUnknown.isEmpty()) {
            unchecked.accept(Unchecked.notReported("the object store on " + Phrases.nodes(storeUnknown)));
        }
        var controllers = ofControllers(cluster, unchecked);
        nodes.putAll(controllers);
        aheadMs.putAll(aheadMs(controllers, cluster.nowMs()));
        boolean isTiered = nodes.values().stream().anyMatch(NodeHealth::hasTieredTopics);
        return new HealthFacts(
                nodes,
                store,
                isTiered ? UploadLags.read(client, cluster) : UploadLags.NONE,
                TightDisk.read(client, cluster, nodes, store),
                new ClockFindings(aheadMs));
    }

    private static SortedMap<Integer, Long> aheadMs(SortedMap<Integer, NodeHealth> nodes, long nowMs) {
        var aheadMs = new TreeMap<Integer, Long>();
        nodes.forEach((node, health) -> {
            if (health.machineClockMs() >= 0) {
                aheadMs.put(node, health.machineClockMs() - nowMs);
            }
        });
        return aheadMs;
    }

    private SortedMap<Integer, NodeHealth> ofBrokers(
            Client client, ClusterSnapshot cluster, Consumer<Unchecked> unchecked) {
        var reports = client.reports().health(cluster.answering());
        var brokers = new TreeMap<Integer, NodeHealth>();
        var silent = new ArrayList<Integer>();
        for (int id : cluster.answering()) {
            var report = reports.getOrDefault(id, new NodeReportResponse());
            if (report.errorCode() != ErrorCode.NONE.code()) {
                unchecked.accept(new Unchecked(
                        subject(), ErrorCode.of(report.errorCode()).message()));
            } else if (report.health().heapBytes() == 0) {
                silent.add(id);
            } else {
                brokers.put(id, report.health());
            }
        }
        if (!silent.isEmpty()) {
            unchecked.accept(Unchecked.notReported("memory, certificates and backups on " + Phrases.nodes(silent)));
        }
        if (cluster.brokers().values().stream()
                .flatMap(broker -> broker.logDirs().stream())
                .anyMatch(dir -> dir.errorCode() == ErrorCode.NONE.code() && dir.totalBytes() < 0)) {
            unchecked.accept(Unchecked.notReported("the free space of some disks"));
        }
        return brokers;
    }

    private static SortedMap<Integer, NodeHealth> ofControllers(
            ClusterSnapshot cluster, Consumer<Unchecked> unchecked) {
        var controllers = new TreeMap<Integer, NodeHealth>();
        for (var controller : cluster.quorum().separate()) {
            var health = controller.report().health();
            if (health.heapBytes() > 0) {
                controllers.put(controller.id(), health);
                if (health.metadataDisk().totalBytes() <= 0) {
                    unchecked.accept(new Unchecked("the disk of node " + controller.id(), "Its size cannot be read."));
                }
            }
        }
        var unknown = cluster.quorum().voters().stream()
                .filter(voter -> !cluster.brokers().containsKey(voter) && !controllers.containsKey(voter))
                .toList();
        if (!unknown.isEmpty()) {
            unchecked.accept(new Unchecked(
                    "disks, memory and certificates on " + Phrases.nodes(unknown),
                    "No broker has passed on a report. The controller does not answer it, or one of them is Apache Kafka"
                            + " or an older release."));
        }
        return controllers;
    }

    @Override
    public List<Finding> judge(ClusterSnapshot cluster, HealthFacts facts) {
        var findings = new ArrayList<>(new BackupFindings(facts, cluster.nowMs()).all());
        findings.addAll(facts.uploads().findings());
        findings.addAll(facts.clocks().all());
        findings.addAll(new DiskFindings(cluster, facts).all());
        findings.addAll(new DamageFindings(facts).all());
        findings.addAll(new SetAsideFindings(facts).all());
        findings.addAll(new StallFindings(facts).all());
        findings.addAll(new IncidentFindings(facts).all());
        facts.nodes().forEach((node, health) -> {
            findings.addAll(new MemoryFindings(node, health).all());
            new ConnectionFindings(node, health).finding().ifPresent(findings::add);
            new AuditFindings(node, health).finding().ifPresent(findings::add);
            health.certificates()
                    .forEach(certificate ->
                            findings.addAll(new CertificateFindings(node, certificate, cluster.nowMs()).all()));
        });
        return findings;
    }
}
