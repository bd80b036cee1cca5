package io.barnabas.broker.client.schema;

/**
 * The result of decoding a key or value that has a schema.
 *
 * @param schemaId null if the schema is from a file
 * @param type null unless the schema is known
 * @param json null unless it was decoded
 * @param problem why it was not decoded; null if it was, or if there is no registry
 */
public record DecodedPart(String schemaId, SchemaType type, String json, String problem) {
    static DecodedPart of(String schemaId, SchemaCodec codec, byte[] data) {
        try {
            return new DecodedPart(schemaId, codec.type(), codec.decode(data), null);
        } catch (SchemaException e) {
            return new DecodedPart(schemaId, codec.type(), null, e.getMessage());
        }
    }
}
