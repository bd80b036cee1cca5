package io.barnabas.broker.tool.mirror.check;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Consumer;

import com.fasterxml.jackson.jr.ob.JSON;
import io.barnabas.broker.client.Client;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.schema.SchemaTopic;

/** Reads the records of a schema registry from any cluster, as far as reports need them. */
public record SchemaTopicReader(Client client) {
    public static final TopicPartition PARTITION = new TopicPartition(SchemaTopic.NAME, 0);

    /** The fields of a record. A tombstone has none in its value, and neither has what is no JSON object. */
    public record RegistryEntry(Map<String, Object> key, Map<String, Object> value) {
        public String type() {
            return String.valueOf(key.get("keytype"));
        }
    }

    public void read(long from, long to, Consumer<RegistryEntry> entries) {
        new StoredBatchReader(client).read(PARTITION, from, to, StoredBatchReader.Isolation.UNCOMMITTED, batch -> {
            try (var records = batch.cursor()) {
                while (!batch.isControl() && records.advance()) {
                    if (records.offset() >= from && records.offset() < to) {
                        var record = records.record();
                        entries.accept(new RegistryEntry(fields(record.key()), fields(record.value())));
                    }
                }
            }
        });
    }

    private static Map<String, Object> fields(ByteBuffer json) {
        try {
            var fields = json == null
                    ? null
                    : JSON.std.mapFrom(
                            StandardCharsets.UTF_8.decode(json.duplicate()).toString());
            return fields == null ? Map.of() : fields;
        } catch (IOException malformed) {
            // Registries skip such a record too.
            return Map.of();
        }
    }
}
