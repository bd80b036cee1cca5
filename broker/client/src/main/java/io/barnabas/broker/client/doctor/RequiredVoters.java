package io.barnabas.broker.client.doctor;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

import io.barnabas.protocol.message.NodeReportResponse;

/**
 * Whose votes the election of a controller needs, according to the controllers themselves.
 *
 * @param voters empty if no node has said so: nodes of earlier releases and brokers without a controller do not
 * @param refusing those of them that do not vote until they have caught up with an active controller
 */
public record RequiredVoters(List<Integer> voters, List<Integer> refusing) {
    public static final RequiredVoters UNKNOWN = new RequiredVoters(List.of(), List.of());

    /** The voters are those of the node that knows the most recent change. */
    public static RequiredVoters of(Collection<NodeReportResponse> reports) {
        NodeReportResponse newest = null;
        for (var report : reports) {
            if (!report.voters().isEmpty() && (newest == null || report.votersIndex() > newest.votersIndex())) {
                newest = report;
            }
        }
        if (newest == null) {
            return UNKNOWN;
        }
        var refusing = reports.stream()
                .flatMap(report -> report.refusingVoters().stream())
                .collect(Collectors.toSet());
        return new RequiredVoters(
                List.copyOf(newest.voters()),
                newest.voters().stream().filter(refusing::contains).toList());
    }

    public List<String> sentences(boolean hasController) {
        var sentences = new ArrayList<String>();
        if (!voters.isEmpty()) {
            sentences.add((voters.size() == 1 ? "The only voter is " : "The voters are ") + Phrases.ids(voters) + ".");
        }
        for (int voter : refusing) {
            sentences.add("Controller " + voter + " does not vote: its metadata was missing or damaged, and it has not"
                    + " caught up with an active controller yet.");
        }
        if (!hasController && !refusing.isEmpty()) {
            sentences.add(
                    2 * refusing.size() < voters.size()
                            ? "Start the other voters."
                            : "Start all voters. If they run and none becomes active, empty no disk, and go on with step 3"
                                    + " of \"Most controllers are lost\" in docs/guides/recover.md.");
        }
        return sentences;
    }
}
