package io.barnabas.broker.tool.mirror.move;

import java.util.Optional;
import java.util.Set;

import io.barnabas.broker.tool.mirror.TopicChoice;

/**
 * What the operator asks of a cut-over.
 *
 * @param timeoutMs for each of its waits: for the copy, for the source, and for our leaders
 * @param producersRestarted confirms that no producer with an id from before the mirror still runs against us
 * @param allowsEveryone the source's {@code allow.everyone.if.no.acl.found}, if the operator has named it
 * @param keptGroups the groups whose progress here counts more than their offsets at the source
 */
public record CutOverOptions(
        TopicChoice topics,
        WriterExclusion writers,
        long timeoutMs,
        boolean producersRestarted,
        Optional<Boolean> allowsEveryone,
        Set<String> keptGroups,
        StopSignal stop) {
    /** Longer than the source needs by default to end an abandoned transaction and to drop a dead member. */
    public static final long DEFAULT_TIMEOUT_MS = 300_000;

    public CutOverOptions(TopicChoice topics, WriterExclusion writers, long timeoutMs, boolean producersRestarted) {
        this(topics, writers, timeoutMs, producersRestarted, Optional.empty());
    }

    public CutOverOptions(
            TopicChoice topics,
            WriterExclusion writers,
            long timeoutMs,
            boolean producersRestarted,
            Optional<Boolean> allowsEveryone) {
        this(
                topics,
                writers,
                timeoutMs,
                producersRestarted,
                allowsEveryone,
                Set.of(),
                StopSignal.quietFor(StopSignal.SETTLING_MS));
    }
}
