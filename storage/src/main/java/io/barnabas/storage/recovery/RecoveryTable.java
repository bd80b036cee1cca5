package io.barnabas.storage.recovery;

import io.barnabas.storage.dir.RunEnding;

/**
 * Decides what a start does with a segment. Only a power loss explains a flaw before the end of a log, and only in what
 * was not flushed. Replicas and journals decide nothing here. See decision 25.
 */
final class RecoveryTable {
    private RecoveryTable() {}

    /** What the start knows of a segment so far. */
    enum SegmentFinding {
        NO_FLAW,
        BAD_INDEX,

        /** Bytes that are no intact batch, where a whole one was written. */
        BAD_BYTES,

        /** The file is missing or empty, or ends before its last batch does. */
        SHORT
    }

    enum RecoveryAction {
        /** Uses the files as they are. */
        TRUST,

        /** Reads all batches, which may lead to further findings, and rebuilds indexes, epochs and producers. */
        READ,

        /** Like {@link #READ}, but the producers and epochs that are stored stay valid. */
        REINDEX,

        /** Keeps all bytes, and leaves the offsets to the repair. */
        MARK_DAMAGE,

        /** Ends the log there, and reports a loss. Intact batches behind the cut become a stray log. */
        CUT
    }

    /**
     * What decides about a segment.
     *
     * @param isFlushed whether the place of the flaw is known to have been on stable storage. For the first two findings,
     *     that is the whole segment with its indexes
     */
    record RecoveryFacts(SegmentFinding finding, boolean isLast, boolean isFlushed) {}

    static RecoveryAction decide(RunEnding ending, RecoveryFacts facts) {
        boolean wasIndexed = ending == RunEnding.CLEAN_STOP || (facts.isFlushed && !facts.isLast);
        boolean wasWritten = ending != RunEnding.UNKNOWN || facts.isFlushed;
        return switch (facts.finding) {
            case NO_FLAW -> wasIndexed ? RecoveryAction.TRUST : RecoveryAction.READ;
            case BAD_INDEX -> wasIndexed ? RecoveryAction.REINDEX : RecoveryAction.READ;
            case BAD_BYTES -> wasWritten ? RecoveryAction.MARK_DAMAGE : RecoveryAction.CUT;
            case SHORT -> wasWritten && !facts.isLast ? RecoveryAction.MARK_DAMAGE : RecoveryAction.CUT;
        };
    }
}
