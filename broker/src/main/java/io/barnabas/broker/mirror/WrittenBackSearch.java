package io.barnabas.broker.mirror;

import io.barnabas.protocol.mirror.WrittenBackBatches;

/**
 * Finds where the records end that a failed {@code mirror back} has left at the source, so that they do not count as late
 * writes. Used in the {@link MirrorMailbox}.
 *
 * @param done called once. If the source does not answer, the rest counts as late until the next search
 */
record WrittenBackSearch(SourceBatchProbe probe, WrittenBackBatches ours, Runnable done) {
    /** Begins with the last batch, because mostly nobody else has written. */
    void upTo(long sourceEnd) {
        probe.copy().writtenBackTo = Math.max(probe.copy().writtenBackTo, ours.movedAt());
        lookAt(sourceEnd - 1, Math.min(sourceEnd, probe.copy().foreignFrom));
    }

    private void lookAt(long offset, long end) {
        var copy = probe.copy();
        if (copy.writtenBackTo >= end || copy.ended) {
            done.run();
            return;
        }
        long at = Math.min(offset, end - 1);
        probe.read(
                at,
                1,
                batches -> {
                    long rest = end;
                    if (!batches.isEmpty() && ours.includes(batches.get(0))) {
                        copy.writtenBackTo = Math.max(at + 1, batches.get(0).nextOffset());
                    } else {
                        rest = at;
                        copy.foreignFrom = batches.isEmpty() ? copy.foreignFrom : at;
                    }
                    lookAt((copy.writtenBackTo + rest) >>> 1, rest);
                },
                reason -> done.run());
    }
}
