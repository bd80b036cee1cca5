package io.barnabas.broker.tool.command;

import java.io.PrintStream;
import java.util.Optional;

import io.barnabas.broker.client.schema.DecodedPart;
import io.barnabas.broker.client.schema.RecordDecoder;
import io.barnabas.broker.client.schema.RecordPart;
import io.barnabas.broker.text.Table;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.record.Record;

/** Decodes for {@code consume}, and says on the standard error what stays undecoded. */
final class DecodingReport {
    private static final int MAX_NAMED = 100;

    private final RecordDecoder decoder;
    private final PrintStream err;
    private final boolean commits;
    private boolean hasNamedId;
    private boolean hasStopped;
    private long failures;

    /** Takes whether a group commits what is printed. */
    DecodingReport(RecordDecoder decoder, PrintStream err, boolean commits) {
        this.commits = commits;
        this.decoder = decoder;
        this.err = err;
    }

    Optional<DecodedPart> decode(TopicPartition partition, Record record, RecordPart part) {
        var decoded = decoder.decode(record, part);
        decoded.filter(found -> found.json() == null).ifPresent(found -> {
            var place = "The " + part.word() + " at offset " + record.offset() + " of " + partition;
            if (found.problem() != null && ++failures <= MAX_NAMED) {
                err.println(place + " is not decoded. " + Table.visible(found.problem()));
            } else if (found.problem() == null && !hasNamedId) {
                hasNamedId = true;
                err.println(place + " seems to have the schema id " + found.schemaId()
                        + ". --schema-registry URL decodes it.");
            }
            if (commits && !hasStopped && found.problem() != null && found.type() == null) {
                hasStopped = true;
                err.println("The group stops before this record. Without --schema-registry, it goes past it.");
            }
        });
        return decoded;
    }

    /** Whether a group must not go on, because the registry may have the schema at the next attempt. */
    boolean hasStopped() {
        return hasStopped;
    }

    /** Returns whether all was decoded that the user has asked for. */
    boolean finish() {
        if (failures > MAX_NAMED) {
            err.println((failures - MAX_NAMED) + " more keys and values were not decoded.");
        }
        return failures == 0;
    }
}
