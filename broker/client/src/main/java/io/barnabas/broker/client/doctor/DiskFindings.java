package io.barnabas.broker.client.doctor;

import java.util.ArrayList;
import java.util.List;

import io.barnabas.broker.text.Durations;
import io.barnabas.broker.text.Size;
import io.barnabas.protocol.message.NodeReportResponse.HungDirectory;
import io.barnabas.protocol.message.NodeReportResponse.MetadataDisk;

/** Names the disks that hang, are full, or will be. */
record DiskFindings(ClusterSnapshot cluster, HealthCheck.HealthFacts facts) {
    List<Finding> all() {
        var findings = new ArrayList<Finding>();
        facts.disks().forEach(disk -> findings.add(ofBroker(disk)));
        facts.nodes().forEach((node, health) -> {
            health.hungDirectories().forEach(directory -> findings.add(hung(node, directory)));
            var disk = health.metadataDisk();
            if (TightDisk.lackingBytes(disk.totalBytes(), disk.usableBytes(), 0) > 0) {
                findings.add(ofController(node, disk));
            }
        });
        return findings;
    }

    private static Finding hung(int node, HungDirectory directory) {
        boolean isOver = directory.waitedMs() == 0;
        return new Finding(
                FindingKind.DISK_HUNG,
                isOver ? Severity.WARNING : Severity.CRITICAL,
                "The disk of " + directory.path() + " on node " + node + (isOver ? " has hung." : " hangs."),
                List.of(String.valueOf(node)),
                List.of(
                        isOver
                                ? "It answers again, but has not been prompt for long enough."
                                : "A write or an fsync has been waiting for " + Durations.inWords(directory.waitedMs())
                                        + ".",
                        "Partitions continue on other brokers if these have replicas in sync. The others take no writes until the disk works."),
                List.of(Remedy.byHand(
                        "Check the disk or the volume, and the kernel's log. The node returns by itself when"
                                + " the disk works.")));
    }

    private Finding ofBroker(TightDisk disk) {
        var dir = disk.dir();
        var evidence = new ArrayList<>(List.of(new Size(dir.usableBytes()) + " of " + new Size(dir.totalBytes())
                + " are free, and the partitions take " + new Size(TightDisk.logBytes(dir)) + "."));
        var remedies = new ArrayList<>(List.of(Remedy.byHand(
                "Enlarge the disk, or delete other files on it. Never delete the files of a partition.")));
        if (disk.reserve() > 0) {
            evidence.add("log.dir.min.free.bytes reserves " + new Size(disk.reserve()) + ".");
            remedies.add(
                    Remedy.byHand("If the reserve is too large, lower log.dir.min.free.bytes and restart the node."));
        }
        if (disk.strayLogs() > 0) {
            evidence.add("The node keeps stray logs, which \"barnabas topic strays\" lists.");
        }
        if (cluster.partitions().stream()
                .anyMatch(partition -> partition.replicas().contains(disk.node())
                        && !partition.replicas().containsAll(cluster.answering()))) {
            remedies.add(Remedy.run("Move replicas to brokers with more room.", "cluster", "balance"));
        }
        disk.relief().ifPresent(relief -> remedies.addAll(relief.remedies(cluster)));
        return new Finding(
                disk.isFull() ? FindingKind.DISK_FULL : FindingKind.DISK_FILLING,
                disk.isFull() ? Severity.CRITICAL : Severity.WARNING,
                "The disk of " + dir.logDir() + " on node " + disk.node()
                        + (disk.isFull() ? " is full, and refuses records." : " is nearly full."),
                List.of(String.valueOf(disk.node())),
                evidence,
                remedies);
    }

    private static Finding ofController(int node, MetadataDisk disk) {
        return new Finding(
                FindingKind.DISK_FILLING,
                Severity.WARNING,
                "The disk of " + disk.path() + " on controller " + node + " is nearly full.",
                List.of(String.valueOf(node)),
                List.of(new Size(disk.usableBytes()) + " of " + new Size(disk.totalBytes()) + " are free."),
                List.of(Remedy.byHand("Enlarge the disk, or delete other files on it. Never delete the metadata.")));
    }
}
