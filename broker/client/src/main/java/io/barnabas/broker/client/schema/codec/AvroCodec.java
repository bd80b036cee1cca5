package io.barnabas.broker.client.schema.codec;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Set;

import io.barnabas.broker.client.schema.SchemaSource;
import io.barnabas.broker.client.schema.SchemaType;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;

/** Avro's binary encoding. Avro's own datum reader believes any length in the data, so it is not used. */
record AvroCodec(Schema schema) implements FormatCodec {
    static AvroCodec of(SchemaSource source) throws IOException {
        if (source.text().isBlank()) {
            throw new IOException("it is empty");
        }
        NameBudget.checkJson(source, Set.of("name", "namespace"));
        // Registries have schemas from the time before Avro checked names and defaults.
        var parser = new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
        source.references().values().stream().distinct().forEach(parser::parse);
        return new AvroCodec(parser.parse(source.text()));
    }

    @Override
    public SchemaType type() {
        return SchemaType.AVRO;
    }

    @Override
    public String decode(byte[] data) throws IOException {
        byte[] datum = schema.getType() == Schema.Type.BYTES ? withLength(data) : data;
        return JsonOutput.of(out -> new AvroToJson(datum, out).convertAll(schema));
    }

    @Override
    public byte[] encode(JsonInput input) throws IOException {
        byte[] datum = new JsonToAvro().encode(schema, input);
        if (schema.getType() != Schema.Type.BYTES) {
            return datum;
        }
        var content = DecoderFactory.get().binaryDecoder(datum, null).readBytes(null);
        byte[] withoutLength = new byte[content.remaining()];
        content.get(withoutLength);
        return withoutLength;
    }

    /** Confluent's serializers write no length if the whole schema is "bytes". */
    private static byte[] withLength(byte[] content) throws IOException {
        var datum = new ByteArrayOutputStream();
        EncoderFactory.get().directBinaryEncoder(datum, null).writeBytes(content);
        return datum.toByteArray();
    }
}
