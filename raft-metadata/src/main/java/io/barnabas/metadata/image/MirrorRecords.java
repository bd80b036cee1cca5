package io.barnabas.metadata.image;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.MirrorCountersRecord;
import io.barnabas.protocol.metadata.MirrorImportedIdRecord;
import io.barnabas.protocol.metadata.MirrorNoteRecord;
import io.barnabas.protocol.metadata.MirrorSourceRecord;
import io.barnabas.protocol.metadata.MirrorTopicRecord;
import io.barnabas.protocol.mirror.MirrorNoteKind;
import io.barnabas.protocol.wire.ApiMessage;

/** Collects the changes of one decision to a mirror, and makes the records that {@link MirrorImage} reads. */
public final class MirrorRecords {
    private final MetadataImage image;
    private final StoredMirror before;
    private final MirrorCountersRecord counters;
    private final Map<String, MirrorTopicRecord> topics = new LinkedHashMap<>();
    private final Map<String, MirrorNoteRecord> notes = new LinkedHashMap<>();
    private final List<MirrorImportedIdRecord> importedIds = new ArrayList<>();
    /** Null while the decision has not touched it. */
    private MirrorSourceRecord source;

    public MirrorRecords(MirrorImage mirror) {
        image = mirror.image();
        before = image.own().mirror();
        counters = before.copyOfCounters();
    }

    /** Starts a mirror, or changes how its source is read. */
    public void source(String servers, String clusterId, boolean secured, String pattern, long rateBytes, long nowMs) {
        nextSource()
                .servers(servers)
                .clusterId(clusterId)
                .secured(secured)
                .topicPattern(pattern)
                .rateBytes(rateBytes);
        if (before.source() == null) {
            source.startedMs(nowMs);
            nextTurn();
        }
    }

    /** Whether this mirror has raised the producer ids. An earlier one does not count. */
    public boolean hasRaisedProducerIds() {
        return before.source() != null && before.source().raisedProducerIds();
    }

    public void raisedProducerIds(long first, boolean hadProducers) {
        counters.firstProducerId(first);
        nextSource().raisedProducerIds(true).hadProducers(hadProducers);
    }

    public void synced(long nowMs) {
        nextSource().lastSyncMs(nowMs);
    }

    /** A decision takes at most one turn, however often it calls this. */
    public void nextTurn() {
        counters.turn(before.counters().turn() + 1);
    }

    public void imported(Uuid topicId) {
        importedIds.add(new MirrorImportedIdRecord().topicId(topicId));
    }

    /** Sets a note, or removes it if the value is null. */
    public void note(String key, String value) {
        notes.put(key, MirrorNoteKind.parse(key, value));
    }

    public void put(MirroredTopic topic) {
        topics.put(topic.name(), topic.toRecord());
    }

    public void remove(String topic) {
        topics.put(topic, new MirrorTopicRecord().name(topic).removed(true));
    }

    /** The names of all topics with an entry, sorted. A deleted topic keeps its entry until the mirror ends. */
    public Set<String> storedTopics() {
        return before.topics().keySet();
    }

    /** How many records it takes to remove the entry of a topic. */
    public int recordsOf(String topic) {
        return LegacyConfigRecords.ifNeeded(image, null, before.topics().get(topic))
                .size();
    }

    public void removeSource() {
        source = new MirrorSourceRecord().removed(true);
    }

    /** Counts a change that has no record here, such as new partitions of a mirrored topic. */
    public void touch() {
        counters.revision(before.counters().revision() + 1);
    }

    /** The records of what differs, with the next revision; empty if nothing does. Change nothing after this call. */
    public List<ApiMessage> records() {
        var records = new ArrayList<ApiMessage>();
        if (source != null) {
            records.addAll(difference(before.source(), source, source.removed()));
        }
        topics.forEach(
                (name, topic) -> records.addAll(difference(before.topics().get(name), topic, topic.removed())));
        notes.forEach((key, note) -> records.addAll(difference(before.notes().get(key), note, note.removed())));
        importedIds.forEach(id -> records.addAll(difference(before.importedIds().get(id.topicId()), id, false)));
        if (!records.isEmpty() || !counters.equals(before.counters())) {
            touch();
            records.addAll(difference(before.counters(), counters, false));
        }
        return records;
    }

    private List<ApiMessage> difference(ApiMessage old, ApiMessage next, boolean removes) {
        return Objects.equals(old, removes ? null : next) ? List.of() : LegacyConfigRecords.ifNeeded(image, old, next);
    }

    private MirrorSourceRecord nextSource() {
        if (source == null) {
            source = before.copyOfSource();
        }
        return source;
    }
}
