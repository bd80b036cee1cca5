package io.barnabas.broker.tool.mirror;

import java.util.Locale;
import java.util.stream.Stream;

/** A promise of a migration that is broken or cannot be checked, and that {@code --accept} can name. */
public enum MigrationRisk {
    /** The source deleted records before they were copied. */
    MISSED_RECORDS,
    /** The source removed the end of a transaction before it was copied, so its outcome here may be wrong. */
    ABORTED_RECORDS,
    /** The source got records after their topic had moved. */
    LATE_RECORDS,
    /** A group committed at the source after its topic had moved. */
    LATE_COMMITS,
    /** The write block refuses the writes of applications that still run. */
    REFUSED_WRITES,
    /** Somebody has removed the write block of a moved topic at the source. */
    MISSING_WRITE_BLOCK,
    /** A group will get records again that it has processed. */
    REPEATED_RECORDS,
    /** Late records of a compacted topic may replace newer values of their keys. */
    OVERWRITTEN_KEYS,
    /** A transaction is so old that a cut-over may wait for it in vain. */
    OLD_TRANSACTIONS,
    /** Groups, or a part of their state, cannot be read or cannot be copied. */
    UNCOPIED_GROUPS,
    /** Topics stay behind in the cluster that the applications leave. */
    UNCOPIED_TOPICS,
    /** Somebody may do more than before. */
    GAINED_PERMISSIONS,
    /** Somebody may do less than before. */
    LOST_PERMISSIONS,
    /** A cluster does not tell enough to compare the permissions. */
    UNKNOWN_PERMISSIONS,
    /** The source and this cluster have changed the same thing, and a sync keeps what is here. */
    CONFLICTS,
    /** A sync repeats a change that no earlier one has confirmed, and that may have been undone here on purpose. */
    REPEATED_COPIES,
    /** The source cannot be asked for late writes and late commits. */
    UNCHECKED_SOURCE;

    /** The value of {@code --accept}. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Throws IllegalArgumentException with a sentence for the user. */
    public static MigrationRisk of(String word) {
        var words = Stream.of(values()).map(MigrationRisk::word).toList();
        if (!words.contains(word)) {
            throw new IllegalArgumentException(
                    "--accept does not know \"" + word + "\". It takes " + String.join(", ", words) + ".");
        }
        return values()[words.indexOf(word)];
    }
}
