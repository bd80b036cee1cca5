package io.barnabas.broker.tool.mirror.move;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

import io.barnabas.broker.tool.mirror.copy.LastSync;
import io.barnabas.broker.tool.mirror.copy.SyncPhrases;
import io.barnabas.protocol.TopicPartition;

/** What may be missing after a forced cut-over, as far as our brokers know. */
final class PossibleLosses {
    private final SortedMap<TopicPartition, Long> missing = new TreeMap<>();
    private final List<String> sentences = new ArrayList<>();

    /** Look before the topics move: only then do the leaders know how far the source had come. */
    PossibleLosses(ChosenTopics topics) {
        for (var place : topics.places()) {
            topics.state()
                    .led(place.topic(), place.partition())
                    .filter(led -> led.sourceEnd() > led.logEnd())
                    .ifPresent(led -> missing.put(place, led.sourceEnd() - led.logEnd()));
        }
        sentences.add("Records may be missing: all that the source took after our last fetch.");
        if (!missing.isEmpty()) {
            var each = missing.entrySet().stream()
                    .map(entry -> entry.getKey() + ": " + entry.getValue())
                    .toList();
            sentences.add("The source was last seen with " + CutOverPhrases.count(records(), "record")
                    + " that the copy lacks (" + SyncPhrases.some(each) + ").");
        }
        sentences.add("Transactions may be torn: committed in one partition, and aborted or missing in another.");
        long syncMs = topics.state().newest().lastSyncMs();
        sentences.add(
                syncMs < 0
                        ? "No sync has ended without problems, so groups may have no offsets here."
                        : "Group offsets are as old as the last sync, at " + Instant.ofEpochMilli(syncMs)
                                + ", so consumers may read records again.");
        LastSync.heldBack(topics.state()).ifPresent(sentences::add);
    }

    long records() {
        return missing.values().stream().mapToLong(Long::longValue).sum();
    }

    List<String> sentences() {
        return sentences;
    }
}
