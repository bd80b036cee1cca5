package io.barnabas.broker.schema;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

import com.google.protobuf.Timestamp;
import io.barnabas.protocol.record.Header;
import io.barnabas.protocol.record.Record;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.EncoderFactory;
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
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

class SchemaRoundTripTest {
    @Test
    void avroKeepsEveryValue() {
        var codec = avro(SchemaSamples.AVRO_TEXT);
        var line = SchemaSamples.AVRO_LINE;
        roundTrip(codec, line);
        roundTrip(codec, line.replace("null", line));
        roundTrip(codec, line.replace("'next':null,'kind':'A',", ""), line.replace("'A'", "'B'"));
        roundTrip(avro("['null','string']"), "{'string':'a'}", "'a'");
        refused("field id ", codec, line.replace("808", "809"));
        refused("field price ", codec, line.replace(".10", ".101"));
        refused("field price ", codec, line.replace(".10", "e999999999"));
        refused("field next.at ", codec, line.replace("null", line.replace("999Z", "9999Z")));
        refused("field map.ü[1] ", codec, line.replace("0.1,", "[],"));
        refused("field day is missing", codec, line.replace("'day':'2026-01-31',", ""));
    }

    @Test
    void avroHasTheBytesOfItsLibrary() throws IOException {
        var text = "{'type':'record','name':'R','fields':[{'name':'a','type':['null','long']},"
                + "{'name':'b','type':{'type':'map','values':{'type':'array','items':'float'}}},"
                + "{'name':'c','type':'bytes','default':'\\u00ff'},{'name':'d','type':'double','default':'NaN'}]}";
        var datum = new GenericData.Record(new Schema.Parser().parse(quoted(text)));
        datum.put("a", Long.MAX_VALUE);
        datum.put("b", Map.of("k", List.of(0.1f)));
        datum.put("c", ByteBuffer.wrap(hex("ff")));
        datum.put("d", Double.NaN);
        var bytes = new ByteArrayOutputStream();
        new GenericDatumWriter<>(datum.getSchema())
                .write(datum, EncoderFactory.get().directBinaryEncoder(bytes, null));
        assertArrayEquals(bytes.toByteArray(), avro(text).encode(quoted("{'a':9223372036854775807,'b':{'k':[0.1]}}")));
    }

    @Test
    void aPlainNumberTakesTheBranchThatKeepsIt() {
        roundTrip(avro("['float','double']"), "0.123456789012", "{'double':0.123456789012}");
        roundTrip(avro("['double','long']"), "9007199254740993", "{'long':9007199254740993}");
    }

    @Test
    void notANumberDoesNotPassForAString() {
        var codec = avro("{'type':'array','items':['string','double']}");
        roundTrip(codec, "['NaN',{'double':'NaN'},{'double':'-Infinity'},0.5]");
        roundTrip(avro("['float','string']"), "{'float':'Infinity'}");
        roundTrip(avro("['null','double']"), "'NaN'");
    }

    @Test
    void theFieldsOfAOneofKeepTheirPlace() {
        roundTrip(
                proto("syntax='proto3'; message M { optional int32 a=3; oneof o { int32 b=2; }\nint32 c=1; }"),
                "{'a':1,'b':2,'c':3}");
    }

    @Test
    void anEnumOfProto2HasOnlyItsNumbers() {
        var codec = proto("message M { map<string,E> m=1; optional E e=2; } enum E { A=1; B=2; }");
        roundTrip(codec, "{'m':{'k':2}}", "{'m':{'k':'B'}}");
        refused("field m.k ", codec, "{'m':{'k':5}}");
        refused("field e ", codec, "{'e':5}");
        assertEquals(quoted("{'m':{'k':5}}"), codec.decode(hex("0a050a016b1005")));
    }

    @Test
    void twoSpellingsOfOneKeyAreRefused() {
        refused("field m.007 ", proto("message M { map<int64,string> m=1; }"), "{'m':{'7':'a','007':'b'}}");
    }

    @Test
    void halfOfASurrogatePairStaysEscaped() {
        var line = quoted("{'a':'😀 cut \\ud83d'}");
        assertEquals(line, jsonSchema("{}").decode(line.getBytes(UTF_8)));
    }

    @Test
    void aPathOutranksTheChosenMessageOnlyIfTheSchemaIsRegistered() {
        var codec = proto("syntax='proto3'; message A { int32 a=1; } message B { int32 b=1; }");
        assertEquals(quoted("{'b':1}"), codec.ofMessage("B", true).decode(hex("0801")));
        assertEquals(quoted("{'a':1}"), codec.ofMessage("B", true).decode(hex("000801")));
        assertEquals(quoted("{'b':1}"), codec.ofMessage("B", false).decode(hex("000801")));
    }

    @Test
    void confluentsDecimalHasTwoPaths() {
        for (var folder : List.of("type", "types")) {
            roundTrip(
                    proto("syntax='proto3'; import 'confluent/" + folder + "/decimal.proto';"
                            + " message M { confluent.type.Decimal d=1; }"),
                    "{'d':1.50}");
        }
    }

    @Test
    void zeroKeepsItsSign() {
        roundTrip(avro("{'type':'array','items':'double'}"), "[-0.0,0.0]");
        roundTrip(proto("syntax='proto3'; message M { float f=1; }"), "{'f':-0.0}");
        roundTrip(jsonSchema("{'maximum':0}"), "-0.0");
    }

    @Test
    void protobufKeepsEveryValue() {
        var codec = proto(SchemaSamples.PROTO_TEXT);
        roundTrip(codec, SchemaSamples.PROTO_LINE);
        roundTrip(codec.ofMessage(null, false), SchemaSamples.PROTO_LINE);
        roundTrip(codec, "{'bigId':'1'}", "{'big_id':1,'small':0,'map':{},'kinds':[]}");
        refused("field next.small ", codec, "{'next':{'small':-1}}");
        refused("field raw ", codec, "{'text':'','raw':''}");
        refused("field other ", codec, "{'other':1}");
    }

    @Test
    void protobufHasTheBytesOfItsLibrary() {
        var codec = proto(
                "syntax='proto3'; message A {} message B { map<int32,A> m=1; message T { int64 s=1; int32 n=2; } }");
        byte[] plain = Timestamp.newBuilder().setSeconds(-1).setNanos(5).build().toByteArray();
        byte[] withPath = hex("040200" + HexFormat.of().formatHex(plain));
        var line = quoted("{'s':-1,'n':5}");
        assertArrayEquals(plain, codec.ofMessage("T", false).encode(line));
        assertArrayEquals(withPath, codec.ofMessage("B.T", true).encode(line));
        assertEquals(line, codec.decode(withPath));
        assertEquals(line, codec.ofMessage("T", true).decode(plain));
    }

    @Test
    void jsonKeepsEveryValue() {
        for (var draft :
                List.of("http://json-schema.org/draft-07/schema#", "https://json-schema.org/draft/2020-12/schema")) {
            var codec = jsonSchema(SchemaSamples.JSON_TEXT.replace("http://json-schema.org/draft-07/schema#", draft));
            roundTrip(codec, SchemaSamples.JSON_LINE);
            refused("field id ", codec, "{'id':1.5}");
            refused("field all[0] ", codec, "{'id':1,'all':[{}]}");
        }
    }

    @Test
    void referencesAreUsed() {
        var symbols = quoted("{'type':'enum','name':'n.E','symbols':['A']}");
        roundTrip(parse(AVRO, "{'type':'array','items':'n.E'}", Map.of("n.E", symbols)), "['A']");
        roundTrip(parse(AVRO, "['null','n.E']", Map.of("n.E", symbols)), "'A'");
        var imported = Map.of("e.proto", "package n; enum E { A = 0; }");
        roundTrip(parse(PROTOBUF, "import 'e.proto'; message M { required n.E e = 1; }", imported), "{'e':'A'}");
        for (var name : List.of("e.json", "e.yaml")) {
            var codec = parse(JSON, "{'items':{'$ref':'" + name + "'}}", Map.of(name, quoted("{'enum':['A']}")));
            roundTrip(codec, "['A']");
            refused("field [0] ", codec, "['B']");
        }
    }

    @Test
    void aPrefixOrAHeaderNamesTheSchema() {
        var codec = proto("syntax='proto3'; message A { int32 a=1; } message B { int32 b=1; }");
        var decoder = RecordDecoder.through((id, ofPart) -> new RegisteredSchema(7, codec));
        var value = ByteBuffer.wrap(new RegisteredSchema(7, codec).encode(quoted("{'a':1}")));
        var prefixed = new Record(0, 0, null, value, List.of());
        assertEquals(
                Optional.of(new DecodedPart("7", PROTOBUF, quoted("{'a':1}"), null)),
                decoder.decode(prefixed, RecordPart.VALUE));
        assertEquals(Optional.empty(), decoder.decode(prefixed, RecordPart.KEY));
        var header = Header.of("__key_schema_id", hex("01" + "ff".repeat(16) + "0202"));
        assertEquals(
                Optional.of(new DecodedPart(new UUID(-1, -1).toString(), PROTOBUF, quoted("{'b':1}"), null)),
                decoder.decode(new Record(0, 0, ByteBuffer.wrap(hex("0801")), null, List.of(header)), RecordPart.KEY));
    }

    @Test
    @Tag("slow")
    void ordinaryLargeRecordsFit() {
        var rows = "{'rows':[" + repeated(20_000, ",", i -> "{'id':" + i + ",'name':'" + "x".repeat(50) + "'}") + "]}";
        roundTrip(
                avro("{'type':'map','values':{'type':'array','items':{'type':'record','name':'R','fields':["
                        + "{'name':'id','type':'long'},{'name':'name','type':['null','string']}]}}}"),
                rows);
        roundTrip(
                proto("syntax='proto3'; message M { repeated R rows=1; } message R { int64 id=1; string name=2; }"),
                rows);
        roundTrip(
                jsonSchema("{'properties':{'rows':{'items':{'$ref':'#/definitions/r'}}},"
                        + "'definitions':{'r':{'properties':{'id':{'type':'integer'}}}}}"),
                rows);
        roundTrip(
                proto("syntax='proto3'; message M { repeated double d=1; }"),
                "{'d':[" + repeated(140_000, ",", i -> i + ".5") + "]}");
    }
}
