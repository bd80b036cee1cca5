package io.barnabas.broker.client.schema.codec;

import java.util.List;

import io.barnabas.broker.client.schema.CheckBudget;
import io.barnabas.broker.client.schema.CompatibilityPolicy;
import io.barnabas.broker.client.schema.ParsedSchema;
import io.barnabas.broker.client.schema.SchemaIncompatibility;
import io.barnabas.broker.client.schema.SchemaType;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;

/** An Avro schema in a registry. */
record ParsedAvroSchema(Schema schema) implements ParsedSchema {
    @Override
    public SchemaType type() {
        return SchemaType.AVRO;
    }

    @Override
    public String canonicalText() {
        return schema.toString();
    }

    @Override
    public String normalizedText() {
        return canonicalText();
    }

    @Override
    public List<SchemaIncompatibility> checkReads(ParsedSchema writer, CompatibilityPolicy policy, CheckBudget budget) {
        return SchemaCompatibility.checkReaderWriterCompatibility(schema, ((ParsedAvroSchema) writer).schema)
                .getResult()
                .getIncompatibilities()
                .stream()
                .map(each -> new SchemaIncompatibility(
                        each.getLocation(), each.getType().name(), each.getMessage()))
                .toList();
    }
}
