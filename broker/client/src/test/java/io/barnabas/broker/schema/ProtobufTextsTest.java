package io.barnabas.broker.schema;

import java.io.IOException;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.UnknownFieldSet;
import io.barnabas.harness.SeedRange;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.barnabas.broker.schema.SchemaSamples.refused;
import static io.barnabas.broker.schema.SchemaSamples.repeated;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The texts and descriptors that a registry stores and serves for Protobuf. */
@Tag("slow")
class ProtobufTextsTest {
    private static final String PROTO3 = "syntax = 'proto3'; ";

    static ParsedSchema parse(String text) {
        return SchemaLibraries.parseNew(new SchemaSource(SchemaType.PROTOBUF, text, Map.of()));
    }

    static ParsedSchema parse(FileDescriptorProto file) {
        return parse(Base64.getEncoder().encodeToString(file.toByteArray()));
    }

    private static FileDescriptorProto descriptor(ParsedSchema schema) throws IOException {
        return FileDescriptorProto.parseFrom(Base64.getDecoder().decode(schema.serializedText()));
    }

    private static String resource(String name) throws IOException {
        try (var in = ProtobufTextsTest.class.getResourceAsStream("/protobuf/" + name)) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    private static FileDescriptorProto ofProtoc(String name) throws IOException {
        return FileDescriptorSet.parseFrom(Base64.getMimeDecoder().decode(resource(name + ".base64")))
                .getFile(0);
    }

    private static List<String> nestedNames(FileDescriptorProto file) {
        return file.getMessageTypeList().stream()
                .flatMap(message -> Stream.concat(Stream.of(message), message.getNestedTypeList().stream()))
                .map(DescriptorProto::getName)
                .toList();
    }

    private static void assertStable(ParsedSchema schema) {
        assertEquals(schema.canonicalText(), parse(schema.canonicalText()).canonicalText());
        assertEquals(schema.normalizedText(), parse(schema.normalizedText()).canonicalText());
        assertEquals(schema.normalizedText(), parse(schema.normalizedText()).normalizedText());
        assertEquals(schema.canonicalText(), parse(schema.serializedText()).canonicalText());
        for (var normalization : SchemaNormalization.values()) {
            var text = schema.storedText(normalization);
            var stored = SchemaLibraries.parseStored(new SchemaSource(SchemaType.PROTOBUF, text, Map.of()));
            assertEquals(text, stored.storedText(SchemaNormalization.NONE));
            assertEquals(schema.comparableText(), stored.comparableText());
        }
    }

    /** Wire's parser reads these, unlike protoc. Other registries and our earlier releases use it. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "package my-server.db; message M { .my-server.db.M a = 1; }",
                "option go_package = a-b; option (my-option) = a-b; message M {}",
                "service my-service { rpc a-b (M) returns (M); } message M {}",
                "option optimize_for = FAST; message M { int32 a = 08 [deprecated = yes]; }",
                "message M { int32 a = 1 [packed = true]; repeated M b = 2 [packed = true]; }",
                "message M { string a = 1 [json_name = b, (path) = 'C:\\users']; }"
            })
    void anUntidyStoredTextIsRead(String text) {
        var source = new SchemaSource(SchemaType.PROTOBUF, PROTO3 + text, Map.of());
        assertDoesNotThrow(() -> SchemaLibraries.parse(source));

        var printed = SchemaLibraries.parseStored(source).canonicalText();
        assertEquals(
                printed,
                SchemaLibraries.parseStored(new SchemaSource(SchemaType.PROTOBUF, printed, Map.of()))
                        .canonicalText());
    }

    /** Connectors make a package of a topic's name. */
    @Test
    void aNewTextMayBeUntidyOnlyWhereTheLibraryLinksIt() {
        assertStable(parse(PROTO3 + "package my-server.db; message M { M a = 1; }"));
        refused("not a valid identifier", () -> parse(PROTO3 + "message M { int32 a-b = 1; }"));
        refused("cannot be FAST", () -> parse(PROTO3 + "option optimize_for = FAST; message M {}"));
        refused("packed", () -> parse(PROTO3 + "message M { int32 a = 1 [packed = true]; }"));
    }

    @Test
    void theCanonicalTextHasOneLayoutAndNoComments() {
        var schema = parse("""
                \uFEFF/* A */ syntax='proto3';import 'confluent/meta.proto';package shop;\r
                enum Kind{A=0;} // B
                message Order{oneof pay{Kind kind=3;};string name=2[(confluent.field_meta).tags='PII',json_name='name'];
                map < string,Line > lines=0x1;message Line{}}""");
        assertEquals("""
                syntax = "proto3";
                package shop;

                import "confluent/meta.proto";

                message Order {
                  string name = 2 [(confluent.field_meta) = { tags: "PII" }];
                  map<string, .shop.Order.Line> lines = 1;

                  oneof pay {
                    .shop.Kind kind = 3;
                  }

                  message Line {
                  }
                }

                enum Kind {
                  A = 0;
                }
                """, schema.canonicalText());
        assertStable(schema);
    }

    @ParameterizedTest
    @ValueSource(strings = {"proto2", "proto3", "edition"})
    void aTextAndItsDescriptorFromProtocAreOneSchema(String name) throws IOException {
        var text = parse(resource(name + ".proto"));
        assertEquals(parse(ofProtoc(name)).canonicalText(), text.canonicalText());
        assertEquals(nestedNames(ofProtoc(name)), nestedNames(descriptor(text)));
        assertStable(text);
    }

    @Test
    void anOptionThatAnInnerScopeHidesGetsItsAbsoluteName() throws IOException {
        assertTrue(parse(ofProtoc("proto2")).canonicalText().contains("option (.shop.shop.needed) = true;"));
    }

    @Test
    void randomSchemasSurviveEachForm() throws Exception {
        for (long seed : SeedRange.of(1, 15).stream().toArray()) {
            var schema = new RandomProtoSchema(new Random(seed));
            assertAll(
                    "-Dseed=" + seed,
                    () -> assertStable(parse(schema.text())),
                    () -> assertStable(parse(schema.descriptor().toProto())));
        }
    }

    @Test
    void normalizingSortsAllButTheMessagesAndTheDefaultOfAnEnum() throws IOException {
        var one = parse("""
                import 'google/type/date.proto'; import 'google/protobuf/any.proto'; option (b) = 1; option (a) = 2;
                message Z { map<int32,E> y=2; message N {} map<int32,E> x=1; reserved 9, 8; } message A {} enum E { C=3; B=2; D=1; }""");
        var other = parse("""
                import 'google/protobuf/any.proto'; import 'google/type/date.proto'; option (a) = 2; option (b) = 1;
                message Z { map<int32,E> x=1; message N {} map<int32,E> y=2; reserved 8, 9; } message A {} enum E { C=3; D=1; B=2; }""");
        assertNotEquals(one.canonicalText(), other.canonicalText());
        assertEquals(other.canonicalText(), one.normalizedText());
        assertEquals(List.of("Z", "XEntry", "N", "YEntry", "A"), nestedNames(descriptor(parse(one.normalizedText()))));
    }

    @Test
    void differentSchemasHaveDifferentTexts() {
        var texts = new HashSet<String>();
        """
        message M {}
        message M {} message N {}
        message N {} message M {}
        message M { reserved 1; }
        message M { reserved 'a'; }
        message M { extensions 1; }
        message M { extensions 1; } extend M { optional bytes a=1; }
        message M { option (x) = 1; }
        message M { option (x) = '1'; }
        message M { option (x).y = 1; }
        message M { option (x) = { y: [-1, 2] }; }
        message M { option (x) = '\\d'; }
        message M { option (x) = 'd'; }
        message M { optional bytes a=1 [targets=NEWER, targets=TARGET_TYPE_FILE]; }
        message M { optional bytes a=1 [targets=TARGET_TYPE_FILE, targets=NEWER]; }
        message M { optional bytes a=1; }
        message M { optional bytes a=1 [default='']; }
        message M { optional bytes a=1 [default='\\377']; }
        message M { optional bytes a=1 [default='ÿ']; }
        message M { optional bytes a=1 [json_name='b']; }
        message M { map<int32,M> a=1; message N {} }
        message M { message N {} map<int32,M> a=1; }
        message M { map<int32,M> a=1; message AEntry {} }
        message M { repeated AEntry a=1; message AEntry { option map_entry=true; optional int32 key=1; optional M value=2; } message N {} }
        message M {} service S { rpc A(M) returns (M); }
        message M {} service S { rpc A(M) returns (stream M); }
        import 'google/protobuf/descriptor.proto'; extend google.protobuf.FileOptions { optional bool x=5000; }
        syntax='proto3'; import 'google/protobuf/descriptor.proto'; extend google.protobuf.FileOptions { bool x=5000; }
        syntax='proto3'; import 'google/protobuf/descriptor.proto'; extend google.protobuf.FileOptions { bool x=5000; } option (x)=false;
        """.lines().forEach(line -> assertTrue(texts.add(parse(line).normalizedText()), line));
    }

    @Test
    void aMissingImportIsAcceptedIfRecordsNeedNothingFromIt() {
        var schema = parse(PROTO3 + "import 'a.proto'; import 'b.proto'; message M { int32 a=1 [(a.r)={y:1 x:[2]}]; }");
        assertStable(schema);
        assertTrue(schema.storedText(SchemaNormalization.BY_CLIENT).contains("[(a.r) = {\n    x: 2,\n    y: 1\n  }];"));
    }

    @Test
    void normalizingKeepsTheDefaultOfAnEnum() throws IOException {
        assertEquals(
                "enum E {\n  B = 2;\n  A = 1;\n}\n",
                parse("enum E { B=2; A=1; }").storedText(SchemaNormalization.BY_CLIENT));

        var text = parse(PROTO3 + "enum E { Z=0; N=-1; }").storedText(SchemaNormalization.BY_CLIENT);
        assertTrue(text.contains("Z = 0;\n  N = -1;"), text);
        var ofConfluent = PROTO3 + "enum E { N=-1; Z=0; }";
        var stored = SchemaLibraries.parseStored(new SchemaSource(SchemaType.PROTOBUF, ofConfluent, Map.of()));
        assertEquals("Z", descriptor(stored).getEnumType(0).getValue(0).getName());
    }

    @Test
    void aDeclaredEntryIsAMapIfNoPathChanges() {
        assertEquals(
                parse(PROTO3 + "message M { map<int32,M> a=1; }").canonicalText(),
                parse(
                                PROTO3
                                        + "message M { repeated AEntry a=1; message AEntry { option map_entry=true; int32 key=1; M value=2; } }")
                        .canonicalText());
    }

    @Test
    void whatADescriptorHasIsKeptOrRefused() throws IOException {
        var unknown = UnknownFieldSet.newBuilder().mergeVarintField(7777, 5).build();
        var file = ofProtoc("edition").toBuilder().setName("default");
        file.getOptionsBuilder().getFeaturesBuilder().setUnknownFields(unknown);
        file.getMessageTypeBuilder(0).getOptionsBuilder().setUnknownFields(unknown);
        assertEquals(file.build(), descriptor(parse(parse(file.build()).canonicalText())));

        refused("would be lost", () -> parse(file.mergeUnknownFields(unknown).build()));
        refused("set of descriptors", () -> parse(resource("edition.base64").replace("\n", "")));
    }

    @Test
    void aDescriptorWithOnlyItsNameIsNoSetOfDescriptors() {
        var empty = FileDescriptorProto.newBuilder().setName("orders/empty.proto");
        assertStable(parse(empty.build()));
        assertStable(parse("syntax = 'proto2';"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            message M { Other a=1; }                      | M.a needs the type Other
            import 'a.proto'; message M { A a=1; }        | imports were not found: a.proto
            message M { int32 a=19000; }                  | M.a needs a number
            message M { int32 a=1; reserved 1 to 3; }     | reserved number 1
            message M { int32 a=1; reserved 'a'; }        | reserved name a
            message M { required int32 a=1; }             | cannot be required
            message M { int32 a=1 [default=1]; }          | cannot have a default
            message M { map<float,M> a=1; }               | key must be
            enum E { A=1; }                               | must begin with 0
            enum E { A=0; B=0; }                          | allow_alias
            service S { rpc A(M) returns (M); }           | needs the type M
            """)
    void aFaultIsRefusedInANewSchemaButNotInAStoredOne(String text, String words) {
        refused(words, () -> parse(PROTO3 + text));
        var stored = SchemaLibraries.parseStored(new SchemaSource(SchemaType.PROTOBUF, PROTO3 + text, Map.of()));
        var again =
                SchemaLibraries.parseStored(new SchemaSource(SchemaType.PROTOBUF, stored.canonicalText(), Map.of()));
        assertEquals(stored.serializedText(), again.serializedText());
    }

    @Test
    void aSyntaxErrorNamesItsLine() {
        refused("line 3: expected ';', but found '}'", () -> parse("message M {\r\n optional int32 a = 1\n}"));
        refused("does not end", () -> parse("message M {} /* a"));
        refused("ends too early", () -> parse("message M {"));
        refused("neither .proto text nor", () -> parse("nonsense"));
        refused("empty", () -> parse(" "));
    }

    @Test
    void hugeAndDeepSchemasAreParsedOrRefused() {
        assertTrue(parse("message M {".repeat(100) + "}".repeat(100))
                .canonicalText()
                .contains(" ".repeat(198) + "message M"));
        refused("100 levels", () -> parse("message M {".repeat(101) + "}".repeat(101)));
        refused("50000 declarations", () -> parse(repeated(17_000, "", i -> "message M" + i + "{}")));
        refused("100 levels", () -> parse("option (a) = " + "[".repeat(100_000)));
        refused("100 levels", () -> parse("option " + "(a).".repeat(100_000)));
        refused("does not end", () -> parse("/* ".repeat(100_000)));
        refused(
                "options in the schema are too large",
                () -> parse("import 'confluent/meta.proto';" + "option (confluent.file_meta).tags='a';".repeat(5_000)));
        refused(
                "options in the schema are too large",
                () -> parse("message M { extensions " + repeated(5_000, ",", i -> "1" + i) + " [(a)='"
                        + "a".repeat(200_000) + "']; }"));
    }
}
