package io.barnabas.broker.simulation.clients;

import java.nio.ByteBuffer;
import java.util.List;

import io.barnabas.protocol.record.Record;
import io.barnabas.protocol.record.RecordBatchBuilder;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Turns the ids of records into batches. A record's value is its id; a tombstone has the id in a header. */
public interface RecordFormat {
    String ID_HEADER = "id";

    /** Records without keys, headers or compression. */
    RecordFormat PLAIN = (batch, nowMs, ids) -> ids.forEach(id -> batch.append(nowMs, null, id.getBytes(UTF_8)));

    void append(RecordBatchBuilder batch, long nowMs, List<String> ids);

    static String idOf(Record record) {
        return text(
                record.value() != null
                        ? record.value()
                        : record.headers().stream()
                                .filter(header -> header.name().equals(ID_HEADER))
                                .findFirst()
                                .orElseThrow()
                                .value());
    }

    /** Returns null for null. */
    static String text(ByteBuffer bytes) {
        return bytes == null ? null : UTF_8.decode(bytes.duplicate()).toString();
    }
}
