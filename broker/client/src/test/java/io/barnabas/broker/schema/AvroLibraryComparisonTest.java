package io.barnabas.broker.schema;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.barnabas.harness.SeedRange;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.message.BinaryMessageEncoder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.barnabas.broker.schema.SchemaSamples.avro;
import static io.barnabas.broker.schema.SchemaSamples.quoted;
import static io.barnabas.broker.schema.SchemaSamples.refused;
import static io.barnabas.broker.schema.SchemaSamples.roundTrip;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** Compares with Avro's JsonEncoder and JsonDecoder, on random schemas and values. */
class AvroLibraryComparisonTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @Test
    @Tag("slow")
    void jsonAndBytesAreThoseOfTheLibrary() {
        SeedRange.of(1, 10).stream().forEach(seed -> {
            var random = new RandomAvro(seed);
            for (int i = 0; i < 30; i++) {
                // JsonEncoder prints nothing at all for a datum that consists only of empty records.
                var schema = Schema.createRecord(
                        "Top",
                        null,
                        "a",
                        false,
                        List.of(
                                new Schema.Field("value", random.record(4)),
                                new Schema.Field("id", Schema.create(Schema.Type.INT))));
                try {
                    var codec = avro(schema.toString());
                    for (int j = 0; j < 5; j++) {
                        compare(schema, codec, random.value(schema));
                    }
                } catch (IOException | RuntimeException | AssertionError e) {
                    throw new AssertionError("-Dseed=" + seed + " with " + schema, e);
                }
            }
        });
    }

    private static void compare(Schema schema, SchemaCodec codec, Object value) throws IOException {
        byte[] binary = written(schema, value, false);
        var theirs = new String(written(schema, value, true), UTF_8);
        var standard = codec.inForm(JsonForm.STANDARD);
        var ours = standard.decode(binary);
        assertEquals(JSON.readTree(theirs).toString(), JSON.readTree(ours).toString());
        assertArrayEquals(binary, standard.encode(theirs), theirs);
        // The library's reader changes the order of a map, so this compares trees.
        var read =
                new GenericDatumReader<>(schema).read(null, DecoderFactory.get().jsonDecoder(schema, ours));
        assertEquals(JSON.readTree(theirs), JSON.readTree(written(schema, read, true)));

        var plain = codec.decode(binary);
        assertArrayEquals(binary, codec.inForm(JsonForm.PLAIN).encode(plain), plain);
        assertArrayEquals(binary, codec.encode(plain), plain);
        SchemaSamples.exactOrAsksForTheForm(binary, codec, theirs);
    }

    private static byte[] written(Schema schema, Object value, boolean asJson) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = asJson
                ? EncoderFactory.get().jsonEncoder(schema, bytes)
                : EncoderFactory.get().binaryEncoder(bytes, null);
        new GenericDatumWriter<>(schema).write(value, out);
        out.flush();
        return bytes.toByteArray();
    }

    @Test
    void theLibrarysDecoderChangesWhatWeRefuse() throws IOException {
        var line = quoted("'5 €'");
        var read = DecoderFactory.get()
                .jsonDecoder(Schema.create(Schema.Type.BYTES), line)
                .readBytes(null);
        assertEquals(UTF_8.encode("5 ?"), read);
        refused("one character for each byte", avro("'bytes'").inForm(JsonForm.STANDARD), line);
    }

    @Test
    void aSingleObjectIsReadWithItsSchema() throws IOException {
        var bytes = new ByteArrayOutputStream();
        new BinaryMessageEncoder<>(GenericData.get(), Schema.create(Schema.Type.LONG)).encode(7L, bytes);
        assertEquals("7", avro("'long'").decode(bytes.toByteArray()));
        refused("fingerprint of another schema", () -> avro("'int'").decode(bytes.toByteArray()));
        roundTrip(
                avro("{'type':'record','name':'R','fields':[{'name':'a','type':'int'},{'name':'b','type':'string'}]}"),
                "{'a':-98,'b':'no fingerprint'}");
    }
}
