package io.barnabas.broker.tool.mirror.groups;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

import io.barnabas.broker.client.CommittedPosition;
import io.barnabas.broker.tool.mirror.AffectedName;
import io.barnabas.broker.tool.mirror.MigrationFinding;
import io.barnabas.broker.tool.mirror.MigrationRisk;
import io.barnabas.broker.tool.mirror.MirrorState;
import io.barnabas.protocol.TopicPartition;

/**
 * Compares one group in one scope: where it stands in both clusters, and where it stood at the cut-over.
 *
 * @param mayLackOutput whether a topic that was moved by force lacks records. Nobody knows to which topics a group writes
 */
record LatePositions(
        MirrorState state,
        HandoverNotes notes,
        String group,
        boolean isShare,
        boolean mayLackOutput,
        HandoverNotes.Scope scope,
        SortedMap<TopicPartition, CommittedPosition> there,
        SortedMap<TopicPartition, CommittedPosition> here) {

    boolean isLate() {
        if (!scope.isNoted()) {
            return !missing().isEmpty()
                    || withheld().isPresent()
                    || (!isShare && beyondTheCopy().isPresent());
        }
        return !stoodAt(there);
    }

    /** Offsets expire one by one. The hash still fits if the group had read all there, or has not moved here. */
    private boolean stoodAt(SortedMap<TopicPartition, CommittedPosition> positions) {
        if (notes.stoodAt(group, scope, positions)) {
            return true;
        }
        var filled = new TreeMap<>(positions);
        here.forEach((place, position) -> filled.putIfAbsent(place, withinTheCopy(place, position)));
        return notes.stoodAt(group, scope, filled);
    }

    /** What would bring the group forward here. After a failover, the output for that input may be missing. */
    SortedMap<TopicPartition, CommittedPosition> missing() {
        var missing = ahead();
        missing.keySet().removeIf(place -> mayLackOutput || isForced(place));
        return missing;
    }

    private boolean isForced(TopicPartition place) {
        return state.topic(place.topic()).forced();
    }

    /** A forced cut-over has announced that the readers of its topics repeat records. A planned one has not. */
    private Optional<TopicPartition> withheld() {
        return ahead().keySet().stream()
                .filter(place -> mayLackOutput && !isForced(place))
                .findFirst();
    }

    private SortedMap<TopicPartition, CommittedPosition> ahead() {
        var missing = new TreeMap<TopicPartition, CommittedPosition>();
        there.forEach((place, position) -> {
            var wanted = withinTheCopy(place, position);
            if (wanted.offset() > offsetHere(place)
                    && place.partition() < state.topic(place.topic()).partitionCount()
                    && !notes.hasDiverged(place.topic())) {
                missing.put(place, wanted);
            }
        });
        return missing;
    }

    private long offsetHere(TopicPartition place) {
        return here.getOrDefault(place, CommittedPosition.NONE).offset();
    }

    private long movedAt(TopicPartition place) {
        var offsets = state.topic(place.topic()).movedAtOffsets();
        return place.partition() < offsets.size() ? Math.max(0, offsets.get(place.partition())) : 0;
    }

    private CommittedPosition withinTheCopy(TopicPartition place, CommittedPosition position) {
        return position.offset() <= movedAt(place) ? position : CommittedPosition.at(movedAt(place));
    }

    private Optional<TopicPartition> beyondTheCopy() {
        return first(place -> there.get(place).offset() > movedAt(place));
    }

    private Optional<TopicPartition> first(Predicate<TopicPartition> condition) {
        return there.keySet().stream().filter(condition).findFirst();
    }

    /** The late commit itself, which a fetch mends. */
    MigrationFinding fetchable() {
        var ahead = ahead();
        var place = ahead.isEmpty() ? there.firstKey() : ahead.firstKey();
        var remedy = mayLackOutput || isForced(place)
                ? "It keeps its offsets here, because its output may be missing. Stop its consumers there."
                        + " \"barnabas mirror fetch-late\" then ends this report."
                : "Stop its consumers, and run \"barnabas mirror fetch-late\" before you start them here.";
        return finding(MigrationRisk.LATE_COMMITS, place, remedy);
    }

    /** What no fetch can mend. It stays the same finding until the group commits at the source again. */
    Optional<MigrationFinding> damage() {
        var behind = first(place -> there.get(place).offset() < offsetHere(place));
        if (scope.isNoted() && behind.isPresent() && ahead().isEmpty() && notes.stoodAt(group, scope, here)) {
            return behind.map(place -> finding(
                    MigrationRisk.REPEATED_RECORDS,
                    place,
                    "It was set back there, and no command rewinds it here. \"barnabas group reset\" does."));
        }
        var kept = repeats(
                withheld(), "Its output may be in a topic that was moved by force, so it reads these records again.");
        if (isShare) {
            return kept;
        }
        return repeats(
                        first(place -> notes.hasDiverged(place.topic())),
                        "The copy had stopped, so that offset may mean another record. It may repeat records here.")
                .or(this::readInBoth)
                .or(() -> repeats(
                        beyondTheCopy(), "It has read late records there, and gets them again when they are fetched."))
                .or(() -> kept);
    }

    Optional<MigrationFinding> readInBoth() {
        return isShare
                ? Optional.empty()
                : repeats(overtaken(), "It has moved on here too, so it may have repeated records.");
    }

    /** If each partition was read in only one cluster, the lower offsets are still those of the cut-over. */
    private Optional<TopicPartition> overtaken() {
        var lower = new TreeMap<>(there);
        lower.keySet().retainAll(here.keySet());
        lower.replaceAll((place, position) -> position.offset() < offsetHere(place) ? position : here.get(place));
        return !scope.isNoted() || lower.isEmpty() || stoodAt(lower) ? Optional.empty() : Optional.of(lower.firstKey());
    }

    private Optional<MigrationFinding> repeats(Optional<TopicPartition> where, String consequence) {
        return where.map(place -> finding(MigrationRisk.REPEATED_RECORDS, place, consequence));
    }

    private MigrationFinding finding(MigrationRisk risk, TopicPartition place, String consequence) {
        return MigrationFinding.of(
                        risk,
                        scope.id() + " " + GroupPositions.fingerprint(there) + " " + group,
                        "The group " + group + " has committed at the source after "
                                + (state.topic(place.topic()).forced() ? "the last sync: " : "the cut-over: ") + place
                                + " is at " + there.get(place).offset() + " there, and "
                                + (offsetHere(place) < 0 ? "has no offset" : "at " + offsetHere(place)) + " here. "
                                + consequence)
                .about(AffectedName.group(group));
    }
}
