package io.barnabas.broker.schema;

import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Random;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.barnabas.harness.SeedRange;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.barnabas.broker.schema.JsonForm.PLAIN;
import static io.barnabas.broker.schema.JsonForm.STANDARD;
import static io.barnabas.broker.schema.SchemaSamples.proto;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

@Tag("slow")
class ProtobufAgreementTest {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    @Test
    void randomMessagesHaveTheJsonAndBytesOfJsonFormat() throws Exception {
        for (long seed : SeedRange.of(1, 60).stream().toArray()) {
            var random = new Random(seed);
            var schema = new RandomProtoSchema(random);
            try {
                var serialized = Base64.getEncoder()
                        .encodeToString(schema.descriptor().toProto().toByteArray());
                var codec = proto(random.nextInt(5) == 0 ? serialized : schema.text());
                var values = new RandomProtoValues(random, schema.messages());
                var types = JsonFormat.TypeRegistry.newBuilder()
                        .add(schema.messages())
                        .build();
                for (var type : schema.descriptor().getMessageTypes()) {
                    compare(codec.ofMessage(type.getName(), false), values.message(type, 0), types);
                }
            } catch (IOException | RuntimeException | AssertionError e) {
                throw new AssertionError("-Dseed=" + seed + "\n" + schema.text(), e);
            }
        }
    }

    private static void compare(SchemaCodec codec, Message message, JsonFormat.TypeRegistry types) throws IOException {
        byte[] bytes = message.toByteArray();
        var printer = JsonFormat.printer().usingTypeRegistry(types);
        var theirs = printer.print(message);
        var standard = codec.inForm(STANDARD);
        var ours = standard.decode(bytes);
        // The library escapes more characters.
        assertEquals(MAPPER.readTree(theirs).toString(), MAPPER.readTree(ours).toString());
        var parsed = message.newBuilderForType();
        JsonFormat.parser().usingTypeRegistry(types).merge(ours, parsed);
        assertArrayEquals(bytes, parsed.build().toByteArray(), ours);
        for (var line : List.of(
                theirs,
                printer.preservingProtoFieldNames().printingEnumsAsInts().print(message))) {
            assertArrayEquals(bytes, standard.encode(line), line);
            SchemaSamples.exactOrAsksForTheForm(bytes, codec, line);
        }
        var plain = codec.decode(bytes);
        assertArrayEquals(bytes, codec.inForm(PLAIN).encode(plain), plain);
        assertArrayEquals(bytes, codec.encode(plain), plain);
    }
}
