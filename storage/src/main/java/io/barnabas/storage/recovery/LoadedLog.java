package io.barnabas.storage.recovery;

import java.util.List;

import io.barnabas.storage.damage.LogDamage;
import io.barnabas.storage.damage.SegmentList;
import io.barnabas.storage.epoch.LeaderEpochs;
import io.barnabas.storage.producer.ProducerLedger;
import io.barnabas.storage.segment.Segment;

/**
 * A log as it was loaded from disk.
 *
 * @param segments oldest first, at least one; the last is the active one
 * @param recoveryPoint offset below which everything is on stable storage
 * @param listed the content of its list of segments; null if that must be written in any case
 */
public record LoadedLog(
        List<Segment> segments,
        long logStartOffset,
        long nextOffset,
        long recoveryPoint,
        LeaderEpochs epochs,
        ProducerLedger producers,
        LogDamage damage,
        SegmentList listed,
        long compactionReach,
        List<SegmentList.RollNote> rollNotes) {}
