package io.barnabas.metadata.image;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.MirrorCountersRecord;
import io.barnabas.protocol.metadata.MirrorNoteRecord;
import io.barnabas.protocol.mirror.CopyGapNotes;
import io.barnabas.protocol.mirror.MirrorNoteKind;

/**
 * The mirror of another cluster: its source, its topics, and the notes of the commands (decision 15). An immutable view
 * of the records that {@link MirrorRecords} writes.
 */
public final class MirrorImage {
    /** How many producer ids, from {@link #firstProducerId} on, count as those of this cluster. */
    public static final long OWN_PRODUCER_IDS = 1L << 32;

    private final MetadataImage image;
    private final StoredMirror stored;

    MirrorImage(MetadataImage image) {
        this.image = image;
        this.stored = image.own().mirror();
    }

    /** Whether a mirror was started and not finished. Cheaper than {@link #source}. */
    public boolean exists() {
        return stored.source() != null;
    }

    /** Empty if there is no mirror. */
    public Optional<MirrorSource> source() {
        return Optional.ofNullable(stored.source())
                .map(source -> new MirrorSource(
                        source.servers(),
                        source.clusterId(),
                        source.secured(),
                        source.topicPattern(),
                        source.rateBytes(),
                        turn(),
                        source.hadProducers(),
                        source.startedMs(),
                        source.lastSyncMs()));
    }

    /** Null if the topic does not exist, or is not part of the mirror. */
    public MirroredTopic topic(String name) {
        var record = stored.topics().get(name);
        var here = record == null ? null : image.topics().byName(name);
        return here != null && here.id().equals(record.topicId()) ? MirroredTopic.of(record) : null;
    }

    /** Sorted by name. */
    public List<MirroredTopic> topics() {
        return stored.topics().keySet().stream()
                .map(this::topic)
                .filter(Objects::nonNull)
                .toList();
    }

    /** A topic that was deleted here after its copy had ended, as it last was; null for all other names. */
    public MirroredTopic deletedTopic(String name) {
        var record = stored.topics().get(name);
        if (record == null) {
            return null;
        }
        var topic = MirroredTopic.of(record);
        return topic.isMirrored() || image.topics().byId(topic.topicId()) != null ? null : topic;
    }

    /** All that {@link #deletedTopic} finds, sorted by name. */
    public List<MirroredTopic> deletedTopics() {
        return stored.topics().keySet().stream()
                .map(this::deletedTopic)
                .filter(Objects::nonNull)
                .toList();
    }

    /** What the commands keep with the mirror, as DescribeMirror shows it: sorted by key. Made anew by each call. */
    public Map<String, String> notes() {
        var texts = new TreeMap<String, String>();
        stored.notes().forEach((key, note) -> texts.put(key, MirrorNoteKind.text(note)));
        return texts;
    }

    /** The offset at the source from which the records of a moved partition are not here. */
    public long lateFrom(MirroredTopic topic, int partition) {
        var note = stored.notes().get(MirrorNoteKind.LATE_RECORDS.keyFor(topic.name() + "-" + partition));
        // A partition that was added here after the move began empty.
        return note != null && note.topicId().equals(topic.topicId())
                ? note.fetchedUpTo()
                : Math.max(0, topic.movedAt(partition));
    }

    /** One note, which the caller must not change. */
    public Optional<MirrorNoteRecord> note(MirrorNoteKind kind, String subject) {
        return Optional.ofNullable(stored.notes().get(kind.keyFor(subject)))
                .filter(note -> MirrorNoteKind.of(note) == kind);
    }

    /** What the leaders of a partition could not copy. */
    public MirrorNoteRecord.PartitionGaps gaps(MirroredTopic topic, int partition) {
        return CopyGapNotes.find(
                note(MirrorNoteKind.GAPS, CopyGapNotes.subject(topic.name(), partition)), topic.topicId(), partition);
    }

    /** Where the producer ids of this cluster begin; 0 if no mirror has raised them. It outlasts the mirror. */
    public long firstProducerId() {
        return stored.counters().firstProducerId();
    }

    /** Counts the decisions that have changed any mirror. */
    public long revision() {
        return stored.counters().revision();
    }

    /** The turn of {@link MirrorSource}. It outlasts the mirror, so that no command of one mirror meets the next. */
    public long turn() {
        return stored.counters().turn();
    }

    /** A record that repeats the counters, and so changes nothing. */
    public MirrorCountersRecord countersRecord() {
        return stored.copyOfCounters();
    }

    /** Whether a topic here has ever been created with this id of a source. */
    public boolean hasImported(Uuid topicId) {
        return stored.importedIds().containsKey(topicId);
    }

    /** Whether anything that this view shows differs after a change. Leaders and replicas are not part of it. */
    public static boolean isChangedBy(MetadataChange change) {
        return change.before().mirror().revision() != change.after().mirror().revision();
    }

    MetadataImage image() {
        return image;
    }
}
