package io.barnabas.broker.client.doctor;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SortedMap;

import io.barnabas.broker.text.Durations;

/**
 * Compares the clocks of the nodes with the doctor's own.
 *
 * @param aheadMs how far each node is ahead of the doctor
 */
record ClockFindings(SortedMap<Integer, Long> aheadMs) {
    /** More than the doctor takes between a node's answer and the look at its own clock. */
    private static final long TOLERANCE_MS = Duration.ofMinutes(1).toMillis();

    List<Finding> all() {
        var agreeing = new ArrayList<Integer>();
        var byDifference = new LinkedHashMap<String, List<Integer>>();
        aheadMs.forEach((node, ms) -> {
            if (Math.abs(ms) <= TOLERANCE_MS) {
                agreeing.add(node);
            } else {
                // Rounded, so that nodes on one machine share a finding.
                long roundedMs = Math.round(Math.abs(ms) / (double) TOLERANCE_MS) * TOLERANCE_MS;
                byDifference
                        .computeIfAbsent(
                                Durations.inWords(roundedMs) + (ms > 0 ? " ahead of" : " behind"),
                                words -> new ArrayList<>())
                        .add(node);
            }
        });
        return byDifference.entrySet().stream()
                .map(each -> finding(each.getValue(), each.getKey(), agreeing))
                .toList();
    }

    private Finding finding(List<Integer> nodes, String difference, List<Integer> agreeing) {
        var evidence = new ArrayList<String>();
        evidence.add(
                agreeing.isEmpty()
                        ? "No node agrees with the doctor's machine, so either clock may be the wrong one."
                        : "The doctor's machine agrees with " + Phrases.nodes(agreeing) + ".");
        evidence.add(
                aheadMs.get(nodes.get(0)) < 0
                        ? "A broker whose time is more than an hour behind refuses new records by default."
                        : "A single node whose clock is ahead deletes records and offsets early.");
        return new Finding(
                FindingKind.CLOCK_WRONG,
                Severity.WARNING,
                "The clock of " + Phrases.nodes(nodes) + " is " + difference + " that of the doctor's machine.",
                nodes.stream().map(String::valueOf).toList(),
                evidence,
                List.of(Remedy.byHand(
                        "Set the wrong clock, and keep it right with NTP. A virtual machine, such as that of"
                                + " Docker Desktop or WSL, may fall behind while its host sleeps: restart it.")));
    }
}
