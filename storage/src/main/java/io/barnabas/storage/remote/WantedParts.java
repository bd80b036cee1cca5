package io.barnabas.storage.remote;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The offsets that readers wait for. Topics take turns, so the readers of one with many partitions do not hold up the
 * others. Its {@link PartCache} guards it.
 */
final class WantedParts {
    /** Beyond this, a topic gets only one place. */
    private static final int MAX_WANTED = 10_000;
    /** So a client that asks for many offsets of one partition does not hold up those of the others. */
    private static final int MAX_OF_PARTITION = 8;
    /** A reader that has not asked for so long has gone, or asks again when it is told. */
    private static final long FORGET_MS = 30_000;

    record PartPlace(String folder, long offset) {
        String topicFolder() {
            return folder.substring(0, folder.lastIndexOf('/', folder.length() - 2) + 1);
        }
    }

    static final class WantedPart {
        final PartPlace place;
        /** Completes when the readers should look again. */
        final CompletableFuture<Void> ended = new CompletableFuture<>();

        volatile Consumer<IOException> outcome = failure -> {};
        UploadedLog log;
        /** How many parts after this one are read ahead. */
        int ahead;
        /** Where reading ahead ends. */
        long localStartOffset;

        long notBeforeMs;
        boolean isRunning;
        /** Null unless the download has failed. */
        IOException failure;

        private long askedMs;

        private WantedPart(PartPlace place) {
            this.place = place;
        }
    }

    private final Map<PartPlace, WantedPart> wanted = new LinkedHashMap<>();
    /** The topic whose turn it is comes first. */
    private final Map<String, Set<WantedPart>> byTopic = new LinkedHashMap<>();

    private final Map<String, Integer> countOfFolder = new HashMap<>();

    /** Null if nobody waits for it. */
    WantedPart find(PartPlace place) {
        return wanted.get(place);
    }

    /** Returns null if too many wait. */
    WantedPart ask(PartPlace place, UploadedLog log, long nowMs) {
        var part = wanted.get(place);
        if (part == null) {
            boolean isFull = wanted.size() >= MAX_WANTED && byTopic.containsKey(place.topicFolder());
            if (isFull || countOfFolder.getOrDefault(place.folder(), 0) >= MAX_OF_PARTITION) {
                return null;
            }
            part = new WantedPart(place);
            part.notBeforeMs = nowMs;
            wanted.put(place, part);
            byTopic.computeIfAbsent(place.topicFolder(), first -> new LinkedHashSet<>())
                    .add(part);
            countOfFolder.merge(place.folder(), 1, Integer::sum);
        }
        part.log = log;
        part.askedMs = nowMs;
        return part;
    }

    void remove(WantedPart part) {
        if (wanted.remove(part.place, part)) {
            countOfFolder.computeIfPresent(part.place.folder(), (folder, count) -> count == 1 ? null : count - 1);
            byTopic.computeIfPresent(
                    part.place.topicFolder(), (topic, parts) -> parts.remove(part) && parts.isEmpty() ? null : parts);
        }
    }

    /** The one whose turn it is; null if there is none. */
    WantedPart next(long nowMs) {
        for (var ofTopic : byTopic.values()) {
            for (var part : ofTopic) {
                if (!part.isRunning && part.failure == null && part.notBeforeMs <= nowMs) {
                    return part;
                }
            }
        }
        return null;
    }

    /** Its topic has had its turn. */
    void start(WantedPart part) {
        part.isRunning = true;
        var topic = part.place.topicFolder();
        byTopic.put(topic, byTopic.remove(topic));
    }

    /** Removes and returns those for which nobody has asked lately. */
    List<WantedPart> removeForgotten(long nowMs) {
        var forgotten = new ArrayList<WantedPart>();
        for (var part : wanted.values()) {
            long keptMs = part.failure == null ? FORGET_MS : PartCache.RETRY_MS;
            if (!part.isRunning && nowMs - Math.max(part.askedMs, part.notBeforeMs) > keptMs) {
                forgotten.add(part);
            }
        }
        forgotten.forEach(this::remove);
        return forgotten;
    }

    int size() {
        return wanted.size();
    }
}
