package io.barnabas.broker.testing;

import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.jr.ob.JSON;
import io.barnabas.broker.tier.TieredTopics;
import io.barnabas.protocol.schema.SchemaTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Writes {@code _schemas} with Kafka's producer, as other schema registries do. */
public record ForeignRegistry(String servers, KnownSchemas known) {
    /** The keys of Confluent today and formerly, of Karapace, and of Redpanda. They take the subject and the offset. */
    private static final List<String> SPELLINGS = List.of(
            "{\"keytype\":\"SCHEMA\",\"subject\":\"%1$s\",\"version\":1,\"magic\":1}",
            "{\"keytype\":\"SCHEMA\",\"subject\":\"%1$s\",\"version\":1,\"magic\":0}",
            "{\"subject\":\"%1$s\",\"version\":1,\"magic\":1,\"keytype\":\"SCHEMA\"}",
            "{\"keytype\":\"SCHEMA\",\"subject\":\"%1$s\",\"version\":1,\"magic\":1,\"seq\":%2$d,\"node\":0}");

    /** Creates the topic, with a schema of each format under each spelling of keys. Their ids are 1 to 12. */
    public ForeignRegistry create() throws Exception {
        try (var topics = new TieredTopics(servers);
                var producer = topics.producer()) {
            topics.create(SchemaTopic.NAME, Map.of("cleanup.policy", "compact"));
            send(
                    producer,
                    "{\"keytype\":\"CONFIG\",\"subject\":null,\"magic\":0}",
                    "{\"compatibilityLevel\":\"FULL\"}");
            for (var spelling : SPELLINGS) {
                for (var type : KnownSchemas.TYPES) {
                    register(producer, spelling, type);
                }
            }
        }
        return this;
    }

    /** Registers an Avro schema with the next id, under the subject "Foreign" and that id. */
    public void register() throws Exception {
        try (var topics = new TieredTopics(servers);
                var producer = topics.producer()) {
            register(producer, SPELLINGS.get(0), "AVRO");
        }
    }

    public void write(String key, String value) throws Exception {
        try (var topics = new TieredTopics(servers);
                var producer = topics.producer()) {
            send(producer, key, value);
        }
    }

    private void register(KafkaProducer<String, String> producer, String spelling, String type) throws Exception {
        long offset = send(producer, "{\"keytype\":\"NOOP\",\"magic\":0}", null) + 1;
        int id = known.highestId() + 1;
        var subject = "Foreign" + id;
        var text = KnownSchemas.text(type, subject);
        var value = Map.of(
                "subject", subject, "version", 1, "id", id, "schemaType", type, "schema", text, "deleted", false);
        send(producer, spelling.formatted(subject, offset), JSON.std.asString(value));
        known.add(id, subject, type, text);
    }

    private static long send(KafkaProducer<String, String> producer, String key, String value) throws Exception {
        return producer.send(new ProducerRecord<>(SchemaTopic.NAME, key, value))
                .get()
                .offset();
    }
}
