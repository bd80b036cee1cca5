package io.barnabas.metadata.image;

import java.util.stream.Stream;

import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.SchemaTopicRecord;
import io.barnabas.protocol.schema.SchemaTopic;

/**
 * Who writes the topic of the schema registry, and how often ids may have been lost. Both change only together with the
 * topic's leader epoch. {@code SchemaTopicRecord} describes the fields.
 *
 * <p>The gaps are counted here because the topic can also lose the record of an earlier gap.
 */
public record SchemaTopicImage(Uuid topicId, Uuid gapSeries, int gaps, int reservedId) {
    public static final String NAME = SchemaTopic.NAME;
    /** The state of a cluster whose built-in registry has never written. */
    public static final SchemaTopicImage UNUSED = new SchemaTopicImage(Uuid.ZERO, Uuid.ZERO, 0, 0);

    static SchemaTopicImage of(SchemaTopicRecord record) {
        return new SchemaTopicImage(record.topicId(), record.gapSeries(), record.gaps(), record.reservedId());
    }

    /** Whether the topic exists, and the built-in registry writes it. */
    public boolean isOurs() {
        return !topicId.equals(Uuid.ZERO);
    }

    /** Whether only the built-in registry may change the topic with this name. */
    public boolean protects(String topic) {
        return isOurs() && topic.equals(NAME);
    }

    public boolean wasUsed() {
        return !gapSeries.equals(Uuid.ZERO);
    }

    /**
     * How many ids the registry must skip before it gives out the next. The arguments are what it has stored in the
     * topic with its last skip; the series is null if there was none.
     */
    public long idsToSkip(Uuid appliedSeries, int appliedGaps) {
        long pending = gapSeries.equals(appliedSeries) ? (long) gaps - appliedGaps : gaps;
        // If the topic is ahead, the metadata was set back, and may have forgotten a loss.
        return (pending < 0 ? 1 : pending) * SchemaTopic.IDS_PER_GAP;
    }

    /** Whether the next gap would end above this id, even if the topic had lost all its records. */
    public boolean covers(int id) {
        return id <= Math.max(reservedId, (long) gaps * SchemaTopic.IDS_PER_GAP) + SchemaTopic.IDS_PER_GAP;
    }

    /** How many gaps other metadata must count to leave out the reserved ids too. */
    public int gapsWithReserved() {
        return Math.max(gaps, (reservedId + SchemaTopic.IDS_PER_GAP - 1) / SchemaTopic.IDS_PER_GAP);
    }

    public SchemaTopicImage released() {
        return new SchemaTopicImage(Uuid.ZERO, gapSeries, gaps, reservedId);
    }

    /** Counts an unclean election. The image does that itself, so that no decider can elect without it. */
    SchemaTopicImage after(PartitionImage before, PartitionImage now) {
        boolean isUnclean = now.recovering()
                && now.leader() != PartitionImage.NO_LEADER
                && !before.isr().contains(now.leader())
                && !before.elr().contains(now.leader());
        return isUnclean ? new SchemaTopicImage(topicId, gapSeries, gaps + 1, reservedId) : this;
    }

    public SchemaTopicRecord toRecord() {
        return new SchemaTopicRecord()
                .topicId(topicId)
                .gapSeries(gapSeries)
                .gaps(gaps)
                .reservedId(reservedId);
    }

    Stream<SchemaTopicRecord> records() {
        return wasUsed() ? Stream.of(toRecord()) : Stream.empty();
    }
}
