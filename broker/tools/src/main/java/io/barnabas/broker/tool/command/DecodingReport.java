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
    private boolean hasNamedId;
    private long failures;

    DecodingReport(RecordDecoder decoder, PrintStream err) {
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
        });
        return decoded;
    }

    /** Returns whether all was decoded that the user has asked for. */
    boolean finish() {
        if (failures > MAX_NAMED) {
            err.println((failures - MAX_NAMED) + " more keys and values were not decoded.");
        }
        return failures == 0;
    }
}
