package io.barnabas.broker.client.doctor;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

import io.barnabas.broker.text.Durations;
import io.barnabas.protocol.message.NodeReportResponse.NodeHealth;

/** Finds what a restore would lack. A cluster without an object store has chosen to have no backups. */
record BackupFindings(HealthCheck.HealthFacts facts, long nowMs) {
    /** As in the shipped alerts. */
    private static final long OLD_MS = Duration.ofHours(2).toMillis();

    /** Without automatic backups, a daily job may make them. */
    private static final long MANUAL_INTERVAL_MS = Duration.ofDays(1).toMillis();

    List<Finding> all() {
        var findings = new ArrayList<Finding>();
        if (!facts.store().problems().isEmpty()) {
            findings.add(storeFails(facts.store().problems()));
        }
        // Each broker tells what the metadata says, unless it has no store.
        var reports = facts.nodes().values();
        reports.stream()
                .filter(NodeHealth::hasTieredTopics)
                .max(Comparator.comparingLong(NodeHealth::completeBackupMs))
                .flatMap(this::missing)
                .ifPresent(findings::add);
        reports.stream()
                .filter(health -> !health.topicsWithoutBackup().isEmpty())
                .findFirst()
                .map(BackupFindings::leftOut)
                .ifPresent(findings::add);
        return findings;
    }

    private static Finding storeFails(SortedMap<Integer, String> problems) {
        return new Finding(
                FindingKind.STORE_FAILS,
                Severity.WARNING,
                "Tiered storage or backups fail on " + Phrases.nodes(problems.keySet()) + ".",
                problems.keySet().stream().map(String::valueOf).toList(),
                problems.entrySet().stream()
                        .map(problem -> "Broker " + problem.getKey() + ": " + problem.getValue())
                        .toList(),
                List.of(
                        Remedy.byHand(
                                "Remove that cause, and the brokers go on by themselves. Changed remote.store.* keys need a restart. Meanwhile the disks keep all that is not uploaded.")));
    }

    private Optional<Finding> missing(NodeHealth health) {
        boolean isAutomatic = health.backupIntervalMs() > 0;
        long ageMs = nowMs - health.completeBackupMs();
        boolean isOld = ageMs > OLD_MS && ageMs / 2 > (isAutomatic ? health.backupIntervalMs() : MANUAL_INTERVAL_MS);
        // It would look young until its date has come.
        boolean isMisdated = ageMs < -OLD_MS;
        if (health.completeBackupMs() >= 0 && !isOld && !isMisdated && !health.isBackupIncomplete()) {
            return Optional.empty();
        }

        var age = health.completeBackupMs() < 0
                ? "The cluster has no complete backup."
                : isMisdated
                        ? "The newest complete backup is dated " + Durations.inWords(-ageMs) + " in the future."
                        : "The newest complete backup is " + Durations.inWords(ageMs) + " old.";
        var schedule = isAutomatic
                ? "A backup is due every " + Durations.inWords(health.backupIntervalMs()) + "."
                : "remote.backup.interval.ms turns automatic backups off.";
        // Without the option, this and all later backups would lack the users.
        var command = health.backupHasUsers() ? List.of("backup", "--with-users") : List.of("backup");
        return Optional.of(new Finding(
                FindingKind.BACKUP_MISSING,
                Severity.WARNING,
                health.isBackupIncomplete() ? "The newest backup is incomplete." : age,
                List.of(),
                health.isBackupIncomplete() ? List.of(age, schedule) : List.of(schedule),
                List.of(new Remedy(
                        (isMisdated ? "Correct the wrong clock, and then make a backup." : "Make a backup.")
                                + " If it cannot be complete, the command says why.",
                        command))));
    }

    private static Finding leftOut(NodeHealth health) {
        var topics = health.topicsWithoutBackup();
        return new Finding(
                FindingKind.TOPIC_NOT_BACKED_UP,
                Severity.WARNING,
                "The records of these topics are not backed up: " + Phrases.some(topics) + ".",
                topics,
                List.of("The cluster has an object store, but these topics do not upload their new records."),
                List.of(
                        include(health),
                        Remedy.byHand("Set remote.storage.enable=false on a topic that needs no backup.")));
    }

    private static Remedy include(NodeHealth health) {
        if (health.backupNeedsUpgrade()) {
            return Remedy.run(
                    "Backups need a higher feature level. After this, older releases no longer start.",
                    "cluster",
                    "upgrade");
        }
        return health.backsUpAllTopics()
                ? Remedy.byHand(
                        "Remove their remote.log.copy.disable, set their remote.copy.lag.ms=0, and check that the controllers have remote.backup.all.topics and the store.")
                : Remedy.run(
                        "Back up all topics. The disks keep their records as before.",
                        "config",
                        "set",
                        "broker",
                        "default",
                        "remote.backup.all.topics=true");
    }
}
