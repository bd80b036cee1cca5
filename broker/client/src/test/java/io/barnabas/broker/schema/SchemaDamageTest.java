package io.barnabas.broker.schema;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;

import io.barnabas.harness.SeedRange;
import io.barnabas.harness.TestSize;
import io.barnabas.protocol.record.Header;
import io.barnabas.protocol.record.Record;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.barnabas.broker.schema.SchemaSamples.avro;
import static io.barnabas.broker.schema.SchemaSamples.hex;
import static io.barnabas.broker.schema.SchemaSamples.jsonSchema;
import static io.barnabas.broker.schema.SchemaSamples.parse;
import static io.barnabas.broker.schema.SchemaSamples.proto;
import static io.barnabas.broker.schema.SchemaSamples.quoted;
import static io.barnabas.broker.schema.SchemaSamples.refused;
import static io.barnabas.broker.schema.SchemaSamples.repeated;
import static io.barnabas.broker.schema.SchemaSamples.roundTrip;
import static io.barnabas.broker.schema.SchemaType.AVRO;
import static io.barnabas.broker.schema.SchemaType.JSON;
import static io.barnabas.broker.schema.SchemaType.PROTOBUF;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

class SchemaDamageTest {
    private static final String LONG_NAME = "n".repeat(400_000);

    @Test
    @Tag("slow")
    void damageGivesAResultOrARefusal() {
        SeedRange.of(1, TestSize.of(10, 2)).stream().forEach(seed -> {
            try {
                damage(new Random(seed), AVRO, SchemaSamples.AVRO_TEXT, SchemaSamples.AVRO_LINE);
                damage(new Random(seed), PROTOBUF, SchemaSamples.PROTO_TEXT, SchemaSamples.PROTO_LINE);
                damage(new Random(seed), JSON, SchemaSamples.JSON_TEXT, SchemaSamples.JSON_LINE);
            } catch (RuntimeException | Error e) {
                throw new AssertionError("-Dseed=" + seed, e);
            }
        });
    }

    private static void damage(Random random, SchemaType type, String text, String line) {
        var codec = parse(type, text, Map.of());
        byte[] data = codec.encode(quoted(line));
        for (int i = 0; i < 100; i++) {
            byte[] noise = new byte[random.nextInt(30)];
            random.nextBytes(noise);
            var value = ByteBuffer.wrap(SchemaFrame.framed(1, mutated(random, data)));
            var record = new Record(0, 0, ByteBuffer.wrap(noise), value, List.of(Header.of("__key_schema_id", noise)));
            for (var part : RecordPart.values()) {
                RecordDecoder.through((id, ofPart) -> new RegisteredSchema(7, codec))
                        .withValuesOf(RecordDecoder.framedOrNot(codec))
                        .decode(record, part)
                        .map(DecodedPart::json)
                        .ifPresent(json -> assertEquals(json, jsonSchema("{}").decode(json.getBytes(UTF_8))));
            }
            mayRefuse(() -> codec.decode(noise));
            mayRefuse(() -> codec.decode(codec.encode(mutated(random, line))));
            mayRefuse(() -> {
                var other = parse(type, mutated(random, text), Map.of());
                mayRefuse(() -> other.decode(data));
                other.encode(quoted(line));
            });
        }
    }

    private static String mutated(Random random, String text) {
        return new String(mutated(random, quoted(text).getBytes(UTF_8)), UTF_8);
    }

    private static byte[] mutated(Random random, byte[] intact) {
        byte[] bytes = intact.clone();
        for (int left = random.nextInt(3); left >= 0; left--) {
            bytes[random.nextInt(bytes.length)] =
                    random.nextBoolean() ? (byte) random.nextInt() : bytes[random.nextInt(bytes.length)];
        }
        return random.nextInt(8) == 0 ? Arrays.copyOf(bytes, random.nextInt(bytes.length)) : bytes;
    }

    private static void mayRefuse(Runnable work) {
        try {
            work.run();
        } catch (SchemaException e) {
            assertFalse(e.getMessage().isBlank());
        }
    }

    @Test
    void hugeLengthsAndCountsAreRefused() {
        refused("too early", () -> avro("{'type':'record','name':'R','fields':[{'name':'b','type':'bytes'}]}")
                .decode(hex("feffffff0f")));
        refused("too early", () -> avro("{'type':'fixed','name':'F','size':2000000000}")
                .decode(hex("00")));
        refused("more than", () -> avro("{'type':'array','items':'null'}").decode(hex("feffffffffffffff7f")));
        var codec = proto("message M { repeated M m=1; optional bytes b=2; optional M one=3; }");
        refused("does not fit", () -> codec.decode(hex("12ffffffff07")));
        refused("too many", () -> codec.decode(hex("0a00".repeat(1_000_000))));
        refused("too many", () -> codec.decode(hex("1a020a00".repeat(10_000))));
        var wide = proto("message M { map<int32,W> m=1; } message W {"
                + repeated(5_000, "", i -> "optional int32 f" + i + "=" + (i + 1) + ";") + "}");
        refused("too many", () -> wide.decode(hex("0a00".repeat(1_000))));
    }

    @Test
    void damageIsNotShownAsAnotherValue() {
        refused("does not fit", () -> avro("'int'").decode(hex("8280808010")));
        refused("does not fit", () -> avro("['null','int']").decode(hex("8080808010")));
        refused("UTF-8", () -> avro("'string'").decode(hex("02ff")));
        refused("UTF-8", () -> proto("message M { optional string s=1; }").decode(hex("0a01ff")));
        refused("surrogate", avro("{'type':'map','values':'int'}"), "{'\\ud800':1}");
        refused("no JSON", avro("'int'"), "1 2");
        refused("empty", avro("'null'"), " ");
        refused("surrogate", jsonSchema("{}"), "['\\ud800']");
    }

    @Test
    void recursionEnds() {
        var endless = avro("{'type':'record','name':'R','fields':[{'name':'r','type':'R','default':{}}]}");
        refused("nest", () -> endless.decode(new byte[0]));
        refused("nested", endless, "{}");
        refused(
                "more than",
                avro("{'type':'record','name':'R','fields':[{'name':'s','type':'string','default':'" + LONG_NAME
                        + "'},{'name':'r','type':['R','null'],'default':{}}]}"),
                "{}");
        refused(
                "",
                avro("{'type':'record','name':'R','fields':[{'name':'r','type':{'type':'array','items':'R'},'default':["
                        + repeated(30_000, ",", i -> "{}") + "]}]}"),
                "{}");
        refused("", jsonSchema("{'$ref':'#'}"), "1");
        refused("nest", jsonSchema("{}"), "[".repeat(100_000));
        refused("nest", () -> jsonSchema("{}").decode("[".repeat(100_000).getBytes(UTF_8)));
        refused("invalid", () -> avro("{'type':'array','items':".repeat(30_000) + "'int'" + "}".repeat(30_000)));
        refused("invalid", () -> proto("message M {".repeat(50_000) + "}".repeat(50_000)));
    }

    @Test
    void aLongNameIsNotCopiedIntoEveryOther() {
        var types = repeated(10_000, ",", i -> "{'type':'fixed','name':'F" + i + "','size':1}");
        refused(
                "names",
                () -> avro("{'type':'record','name':'R','namespace':'" + LONG_NAME + "','fields':[{'name':'f','type':["
                        + types + "]}]}"));
        var messages = repeated(10_000, "", i -> "message M" + i + " {}");
        refused("names", () -> proto("package " + LONG_NAME + ";" + messages));
        refused("names", () -> proto("message " + LONG_NAME + "{" + messages + "}"));
        refused("names", () -> jsonSchema("{'$id':'urn:" + LONG_NAME + "/','allOf':["
                        + repeated(10_000, ",", i -> "{'$id':'a" + i + "'}") + "]}")
                .encode("1"));
        roundTrip(proto("// a\n".repeat(200_000) + "message M {}"), "{}");
    }

    @Test
    @Tag("slow")
    void exponentialWorkEnds() {
        var doubling = "{'type':'record','name':'R0','fields':[]}";
        for (int i = 1; i < 30; i++) {
            doubling = "{'type':'record','name':'R" + i + "','fields':[{'name':'a','default':{},'type':" + doubling
                    + "},{'name':'b','default':{},'type':'R" + (i - 1) + "'}]}";
        }
        var codec = avro(doubling);
        refused("more than", () -> codec.decode(new byte[0]));
        refused("too many steps", codec, "{}");
        var levels = repeated(
                50,
                ",",
                i -> "'d" + i + "':{'allOf':[" + repeated(2, ",", j -> "{'$ref':'#/definitions/d" + (i + 1) + "'}")
                        + "]}");
        refused(
                "too long",
                jsonSchema("{'$ref':'#/definitions/d0','definitions':{" + levels + ",'d50':{'type':'string'}}}"),
                "1");
    }

    @Test
    @Tag("slow")
    void itemsWithOneHashDoNotStall() {
        var codec = jsonSchema("{'uniqueItems':true}");
        refused("unique", codec, "[[1],[1]]");
        var items = repeated(
                100_000,
                ",",
                i -> "'"
                        + Integer.toBinaryString(i + (1 << 17))
                                .replace("0", "Aa")
                                .replace("1", "BB") + "'");
        refused("too long", codec, "[" + items + "]");
    }

    @Test
    @Tag("slow")
    void aPatternThatBacktracksEnds() {
        refused("too long", jsonSchema("{'pattern':'^(.*a){30}$'}"), "'" + "a".repeat(60) + "b'");
    }
}
