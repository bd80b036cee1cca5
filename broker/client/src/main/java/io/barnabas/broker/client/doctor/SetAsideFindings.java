package io.barnabas.broker.client.doctor;

import java.util.List;

import io.barnabas.protocol.message.NodeReportResponse.SetAsideReport;

/** Names the intact records that a start or a repair has taken out of their logs. */
record SetAsideFindings(HealthCheck.HealthFacts facts) {
    private static final int MOST_EXAMPLES = 3;

    List<Finding> all() {
        return facts.nodes().entrySet().stream()
                .filter(node -> !node.getValue().setAside().isEmpty())
                .map(node -> finding(node.getKey(), node.getValue().setAside()))
                .toList();
    }

    private static Finding finding(int node, List<SetAsideReport> logs) {
        var names = logs.stream()
                .map(log -> log.topicName() + "-" + log.partition())
                .distinct()
                .toList();
        return new Finding(
                FindingKind.RECORDS_SET_ASIDE,
                Severity.WARNING,
                "Node " + node + " has set intact records of " + Phrases.some(names)
                        + " aside, because their log was damaged or incomplete.",
                names,
                logs.stream()
                        .limit(MOST_EXAMPLES)
                        .map(log -> "The offsets " + log.fromOffset() + " to " + (log.endOffset() - 1) + " are in "
                                + log.path() + ".")
                        .toList(),
                List.of(
                        Remedy.byHand(
                                "Without another replica, the records just before these are lost, and new records get"
                                        + " the offsets from there on again. Rewind the groups that had read them to the offset in"
                                        + " the start's warning, or they skip the new records. See \"A start has shortened a log\""
                                        + " in docs/guides/recover.md."),
                        Remedy.run(
                                "If no other replica had the records, consumers no longer get them. List these stray logs, and"
                                        + " make a topic of them with \"barnabas topic restore TOPIC --as NAME"
                                        + " --partitions N\".",
                                "topic",
                                "strays"),
                        Remedy.byHand("If you do not need the records, delete the directories.")));
    }
}
