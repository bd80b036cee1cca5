package io.barnabas.broker.tool.mirror.move;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

import io.barnabas.broker.client.LogBound;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.copy.MirrorSync;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.mirror.MirrorAction;
import io.barnabas.protocol.mirror.MirrorNoteKind;

/** The part of a cut-over in which no application writes: from a quiet source to the decision that moves the topics. */
final class WritePause {
    /** While this note exists, some topics of one cut-over have moved and the others must follow. */
    static final String HALFWAY = MirrorNoteKind.HALFWAY.keyFor("");

    /** Long enough for a write that was under way to show. */
    private static final long QUIET_MS = 2_000;

    private static final long LOOK_MS = 200;
    private static final String STILL_WRITTEN = "Producers still write at the source.";

    private final MirrorClusters migration;
    private final CutOverOptions options;
    private final Supplier<ChosenTopics> look;
    private final SourceFence fence;
    private final CutOverVerification proof;
    private Quiet quiet;
    private List<String> warnings = List.of();

    /** What has been done since the source last changed. */
    private static final class Quiet {
        final Map<TopicPartition, Long> ends;
        final long sinceMs;
        boolean isSynced;
        long turn = AlterMirrorCalls.ANY_TURN;
        Map<String, Map<Integer, Integer>> provenIn;

        Quiet(Map<TopicPartition, Long> ends, long sinceMs) {
            this.ends = ends;
            this.sinceMs = sinceMs;
        }
    }

    /** @param look finds the topics that have still to move */
    WritePause(
            MirrorClusters migration,
            CutOverOptions options,
            Supplier<ChosenTopics> look,
            SourceFence fence,
            CutOverVerification proof) {
        this.migration = migration;
        this.options = options;
        this.look = look;
        this.fence = fence;
        this.proof = proof;
    }

    /** When the source was first seen as quiet as it has stayed; empty if it never was. */
    Optional<Long> sinceMs() {
        return Optional.ofNullable(quiet).map(known -> known.sinceMs);
    }

    List<String> warnings() {
        return warnings;
    }

    /** A step for {@link StepRepeater}. It returns when all topics have moved. */
    void attempt() {
        var topics = look.get();
        if (topics.isEmpty()) {
            return;
        }
        requireQuiet(topics);
        if (!quiet.isSynced) {
            CopyConditions.requireComplete(new MirrorSync(migration).all(options.topics()));
            quiet.isSynced = true;
        }
        awaitQuietTime(topics.names());
        if (quiet.turn != topics.state().turn()) {
            quiet.turn = new AlterMirrorCalls(migration).nextTurn();
        }
        var ready = requireReady(topics.names());
        prove(ready);
        warnings = new GroupHandover(migration, options.keptGroups()).require(ready.names(), quiet.turn, quiet.ends);
        var before = quiet;
        requireQuiet(ready);
        if (!quiet.equals(before)) {
            throw StepRepeater.notYet(STILL_WRITTEN);
        }
        if (migration.clock().isInterrupted()) {
            throw CutOverPhrases.refusal("Interrupted.");
        }
        move(ready);
    }

    private void requireQuiet(ChosenTopics topics) {
        var before = quiet;
        quiet = null;
        if (options.writers() == WriterExclusion.FENCED) {
            fence.requireSet(topics, options.allowsEveryone());
        }
        var source = migration.source();
        var names = topics.names();
        GroupHandover.requireNoMembers(source, names, "at the source");
        // The last stable offset is at most the high watermark, and that at most the log end, which is read later.
        var stable = source.partitions().bounds(names, LogBound.LAST_STABLE);
        var ends = source.partitions().bounds(names, LogBound.LOG_END);
        new TreeMap<>(ends).forEach((place, end) -> {
            if (!end.equals(stable.get(place))) {
                throw StepRepeater.notYet(place + " has an open transaction or a write under way at the source,"
                        + " from offset " + stable.get(place) + ".");
            }
        });
        quiet = before != null && before.ends.equals(ends)
                ? before
                : new Quiet(ends, migration.clock().nowMs());
        if (before != null && !quiet.equals(before) && before.ends.keySet().equals(ends.keySet())) {
            throw StepRepeater.notYet(STILL_WRITTEN);
        }
    }

    /**
     * Applications often write once more after they were told to stop. The looks in between start the time anew right
     * after that, and not only at its end.
     */
    private void awaitQuietTime(Set<String> names) {
        var clock = migration.clock();
        var source = migration.source();
        long endMs = quiet.sinceMs + QUIET_MS;
        while (endMs - clock.nowMs() > LOOK_MS && !clock.isInterrupted()) {
            clock.pause(LOOK_MS);
            if (!source.partitions().bounds(names, LogBound.LOG_END).equals(quiet.ends)) {
                throw StepRepeater.notYet(STILL_WRITTEN);
            }
        }
        long leftMs = endMs - clock.nowMs();
        if (leftMs > 0) {
            clock.pause(leftMs);
        }
    }

    /** A look in our turn, at which the copy is complete. */
    private ChosenTopics requireReady(Set<String> names) {
        var topics = look.get();
        fence.requireNotCancelled(topics);
        if (topics.state().turn() != quiet.turn || !topics.names().equals(names)) {
            throw StepRepeater.notYet("Another command has changed the mirror.");
        }
        if (!quiet.ends.keySet().equals(Set.copyOf(topics.places()))) {
            quiet.isSynced = false;
            throw StepRepeater.notYet("The source has partitions that are not here.");
        }
        topics.requireKnownEverywhere();
        CopyConditions.requireExactly(topics, quiet.ends);
        return topics;
    }

    private void prove(ChosenTopics topics) {
        var source = new SourceTopicMetadata(migration.source(), topics);
        var epochs = new TreeMap<String, Map<Integer, Integer>>();
        topics.names().forEach(name -> epochs.put(name, source.epochs(name)));
        if (!epochs.equals(quiet.provenIn)) {
            proof.renew(topics, source);
            quiet.provenIn = epochs;
        }
    }

    private void move(ChosenTopics topics) {
        var portions = AlterMirrorCalls.portions(topics);
        for (int i = 0; i < portions.size(); i++) {
            var request = AlterMirrorCalls.atLogEnds(MirrorAction.MOVE, portions.get(i))
                    .turn(quiet.turn);
            request.note(HALFWAY, i == portions.size() - 1 ? null : "true");
            migration.alter(request);
        }
    }
}
