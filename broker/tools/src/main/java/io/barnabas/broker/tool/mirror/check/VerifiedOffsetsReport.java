package io.barnabas.broker.tool.mirror.check;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import io.barnabas.broker.tool.mirror.copy.SyncPhrases;
import io.barnabas.protocol.message.DescribeMirrorResponse.MirrorTopic;
import io.barnabas.protocol.mirror.MirrorTopicState;

/** Tells the user up to where verify has compared each topic, because later records may differ. */
final class VerifiedOffsetsReport {
    private static final String DETACH = "the detach";
    private static final String CUT_OVER = "the cut-over";

    private final List<MirrorTopic> topics;

    VerifiedOffsetsReport(List<MirrorTopic> topics) {
        this.topics = topics;
    }

    List<String> upToDetach() {
        return in(MirrorTopicState.DETACHED);
    }

    List<String> upToCutOver() {
        return in(MirrorTopicState.MOVED, MirrorTopicState.CLOSED, MirrorTopicState.RETURNED);
    }

    /** Names the topics whose copy has ended. */
    List<String> omissions() {
        var lines = new ArrayList<String>();
        add(lines, "Detached for a rehearsal", upToDetach(), DETACH);
        add(lines, "Moved here", in(MirrorTopicState.MOVED), CUT_OVER);
        add(
                lines,
                "Returned to the source, or on the way back",
                in(MirrorTopicState.CLOSED, MirrorTopicState.RETURNED),
                CUT_OVER);
        return lines;
    }

    private static void add(List<String> lines, String state, List<String> names, String end) {
        if (!names.isEmpty()) {
            lines.add(state + ": " + SyncPhrases.some(names) + ". Records after " + end
                    + ", configs and groups were not compared.");
        }
    }

    /** The line that verify prints last if it has found no difference. */
    String verdict(VerificationDepth depth) {
        boolean allAreMirrored = topics.stream().allMatch(LogBoundsComparison::isMirrored);
        return depth == VerificationDepth.FULL
                ? "The copy is equal to the source, " + (allAreMirrored ? "as far as it has come" : ends()) + "."
                : "Found no difference in the samples. --full compares all records"
                        + (allAreMirrored ? "" : ", " + ends()) + ".";
    }

    private String ends() {
        Map<String, List<String>> ends = new LinkedHashMap<>();
        ends.put("the end of the copy", in(MirrorTopicState.COPYING, MirrorTopicState.STOPPED));
        ends.put(DETACH, upToDetach());
        ends.put(CUT_OVER, upToCutOver());
        ends.values().removeIf(List::isEmpty);
        return ends.entrySet().stream()
                .map(end -> "up to " + end.getKey()
                        + (ends.size() == 1
                                ? ""
                                : " in " + SyncPhrases.count(end.getValue().size(), "topic")))
                .collect(Collectors.joining(", and "));
    }

    private List<String> in(MirrorTopicState... states) {
        var wanted = Set.of(states);
        return topics.stream()
                .filter(topic -> wanted.contains(MirrorTopicState.of(topic.state())))
                .map(MirrorTopic::name)
                .toList();
    }
}
