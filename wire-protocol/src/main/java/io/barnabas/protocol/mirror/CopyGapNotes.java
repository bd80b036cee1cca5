package io.barnabas.protocol.mirror;

import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.StopMirrorRequest;
import io.barnabas.protocol.metadata.MirrorNoteRecord;
import io.barnabas.protocol.metadata.MirrorNoteRecord.PartitionGaps;

/** Reads and extends the notes of the kind {@link MirrorNoteKind#GAPS}. Those of an earlier copy of a topic do not count. */
public final class CopyGapNotes {
    /** So many fit into the text of a note. */
    private static final int PARTITIONS_PER_NOTE = 256;

    private CopyGapNotes() {}

    public static String subject(String topic, int partition) {
        return topic + "/" + partition / PARTITIONS_PER_NOTE;
    }

    /** What the note with the {@link #subject} of a partition says about it. */
    public static PartitionGaps find(Optional<MirrorNoteRecord> note, Uuid topicId, int partition) {
        return entries(note, topicId)
                .filter(gaps -> gaps.partition() == partition)
                .findFirst()
                .orElseGet(() -> new PartitionGaps().partition(partition));
    }

    private static Stream<PartitionGaps> entries(Optional<MirrorNoteRecord> note, Uuid topicId) {
        return note.filter(found -> found.topicId().equals(topicId)).stream().flatMap(found -> found.gaps().stream());
    }

    /** The note after a leader's report. No offset counts twice, however often and by whom it is reported. */
    public static MirrorNoteRecord with(Optional<MirrorNoteRecord> note, String topic, StopMirrorRequest report) {
        var others = entries(note, report.topicId()).filter(gaps -> gaps.partition() != report.partition());
        var changed = joined(find(note, report.topicId(), report.partition()), report);
        return MirrorNoteKind.GAPS
                .about(subject(topic, report.partition()))
                .topicId(report.topicId())
                .gaps(Stream.concat(others, Stream.of(changed))
                        .sorted(Comparator.comparingInt(PartitionGaps::partition))
                        .toList());
    }

    private static PartitionGaps joined(PartitionGaps known, StopMirrorRequest report) {
        long from = known.lastFrom();
        long to = Math.max(known.lastTo(), report.missedTo());
        long earlier = known.missed() - (known.lastTo() - from);
        if (report.missedFrom() > known.lastTo()) {
            earlier = known.missed();
            from = report.missedFrom();
        } else if (earlier == 0 && report.missedTo() >= from) {
            // A new leader may have a shorter log. Below a later range, that could count an earlier one again.
            from = Math.min(from, report.missedFrom());
        }
        return new PartitionGaps()
                .partition(known.partition())
                .missed(earlier + to - from)
                .lastFrom(from)
                .lastTo(to)
                .unsureTransaction(Math.max(known.unsureTransaction(), report.unsureTransaction()));
    }

    static String text(MirrorNoteRecord note) {
        return note.topicId()
                + note.gaps().stream()
                        .map(gaps -> " " + gaps.partition() + ":" + gaps.missed() + ":" + gaps.lastFrom() + ":"
                                + gaps.lastTo() + ":" + gaps.unsureTransaction())
                        .collect(Collectors.joining());
    }

    static MirrorNoteRecord filled(MirrorNoteRecord note, String[] words) {
        var gaps = Stream.of(words).skip(1).map(word -> word.split(":", -1)).map(numbers -> new PartitionGaps()
                .partition(Integer.parseInt(numbers[0]))
                .missed(Long.parseLong(numbers[1]))
                .lastFrom(Long.parseLong(numbers[2]))
                .lastTo(Long.parseLong(numbers[3]))
                .unsureTransaction(Long.parseLong(numbers[4])));
        return note.topicId(Uuid.parse(words[0])).gaps(gaps.toList());
    }
}
