package io.barnabas.broker.client.doctor;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.barnabas.broker.text.Durations;
import io.barnabas.protocol.message.NodeReportResponse.NodeHealth;

/** Reports a recent gap in the audit log of a node. */
record AuditFindings(int node, NodeHealth health) {
    private static final long REPORTED_MS = Duration.ofDays(1).toMillis();

    Optional<Finding> finding() {
        if (health.lostAuditLines() == 0 || health.lostAuditLineAgeMs() >= REPORTED_MS) {
            return Optional.empty();
        }
        return Optional.of(new Finding(
                FindingKind.AUDIT_LINES_LOST,
                Severity.WARNING,
                "The audit log of node " + node + " has lost lines.",
                List.of(String.valueOf(node)),
                List.of("Lines that audit.log or standard output has not taken since the node started: "
                        + health.lostAuditLines() + ". The last was lost "
                        + Durations.inWords(health.lostAuditLineAgeMs()) + " ago."),
                List.of(
                        Remedy.byHand("Check that the node can write audit.log, that its disk has room, and that its"
                                + " standard output is read. See \"Lost lines\" in docs/reference/audit.md."),
                        Remedy.run(
                                "Then keep this finding out of the exit code. It ends after a day.",
                                "doctor",
                                "--accept",
                                FindingKind.AUDIT_LINES_LOST.id()))));
    }
}
