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

/** Asks each broker about its disks, memory, certificates and backups. */
final class HealthCheck implements Check<HealthCheck.HealthFacts> {
    /** @param brokers those that have reported their health */
    record HealthFacts(SortedMap<Integer, NodeHealth> brokers, TieringReport store) {}

    @Override
    public String subject() {
        return "disks, memory, certificates and backups";
    }

    @Override
    public HealthFacts read(Client client, ClusterSnapshot cluster, Consumer<Unchecked> unchecked) {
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
        var controllers = cluster.quorum().voters().stream()
                .filter(voter -> !cluster.brokers().containsKey(voter))
                .toList();
        if (!controllers.isEmpty()) {
            unchecked.accept(new Unchecked(
                    "disks, memory and certificates on " + Phrases.nodes(controllers),
                    "Clients cannot ask a node that is only a controller. Watch its metrics and its machine."));
        }
        var store = new TieringAdmin(client).withoutPartitions(cluster.answering());
        var storeUnknown = brokers.keySet().stream()
                .filter(id -> !store.access().containsKey(id))
                .toList();
        if (!storeUnknown.isEmpty()) {
            unchecked.accept(Unchecked.notReported("the object store on " + Phrases.nodes(storeUnknown)));
        }
        return new HealthFacts(brokers, store);
    }

    @Override
    public List<Finding> judge(ClusterSnapshot cluster, HealthFacts facts) {
        var findings = new ArrayList<>(new BackupFindings(facts, cluster.nowMs()).all());
        findings.addAll(new DiskFindings(cluster, facts).all());
        findings.addAll(new DamageFindings(facts).all());
        findings.addAll(new StallFindings(facts).all());
        facts.brokers().forEach((node, health) -> {
            findings.addAll(new MemoryFindings(node, health).all());
            health.certificates()
                    .forEach(certificate ->
                            findings.addAll(new CertificateFindings(node, certificate, cluster.nowMs()).all()));
        });
        return FindingLimit.apply(findings.stream());
    }
}
