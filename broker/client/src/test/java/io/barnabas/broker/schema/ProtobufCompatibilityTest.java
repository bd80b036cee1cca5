package io.barnabas.broker.schema;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.barnabas.broker.schema.ProtobufTextsTest.parse;
import static io.barnabas.broker.schema.SchemaSamples.repeated;
import static org.junit.jupiter.api.Assertions.assertEquals;

class ProtobufCompatibilityTest {
    static List<SchemaIncompatibility> check(ParsedSchema reader, ParsedSchema writer) {
        return reader.checkReads(writer, CompatibilityPolicy.STRICT, new CheckBudget(() -> 0));
    }

    private static String findings(ParsedSchema reader, ParsedSchema writer) {
        return check(reader, writer).stream()
                .map(each -> each.path() + " " + each.rule())
                .collect(Collectors.joining(", "))
                .strip();
    }

    private static ParsedSchema withFields(String fields) {
        return parse("message M { " + fields + " } message A {} message B {} enum E { X=0; }");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            int32 a=1;                        | string b=2;                       |
            int32 a=1;                        | uint64 renamed=1;                 |
            bool a=1;                         | E a=1;                            |
            sint32 a=1; fixed64 b=2;          | sint64 a=1; sfixed64 b=2;         |
            string a=1; A b=2;                | repeated bytes a=1; repeated A b=2; |
            double a=1; E b=2;                | repeated double a=1; repeated E b=2; |
            enum F { P=0; Q=1; } F a=1;       | enum G { R=0; } G a=1;            |
            map<int32,A> a=1;                 | map<int64,A> renamed=1;           |
            map<int32,A> a=1;                 | message N {}                      |
            required int32 a=1;               | int32 a=1;                        |
            A a=1;                            | oneof o { A a=1; B b=2; }         |
            oneof o { A a=1; B b=2; }         | oneof p { A a=1; B b=2; E c=3; }  |
            oneof o { A a=1; B b=2; }         | A a=1; B b=2;                     |
            message N {}                      | ;                                 | M.N MESSAGE_REMOVED
            int32 a=1;                        | sint32 a=1;                       | M.a FIELD_SCALAR_KIND_CHANGED
            float a=1;                        | fixed32 a=1;                      | M.a FIELD_SCALAR_KIND_CHANGED
            float a=1;                        | double a=1;                       | M.a FIELD_SCALAR_KIND_CHANGED
            map<int32,A> a=1;                 | map<string,A> a=1;                | M.a.key FIELD_SCALAR_KIND_CHANGED
            A a=1;                            | bytes a=1;                        | M.a FIELD_KIND_CHANGED
            map<int32,A> a=1;                 | repeated A a=1;                   | M.a FIELD_KIND_CHANGED
            group G=1 {}                      | message G {} G g=1;               | M.g FIELD_KIND_CHANGED
            A a=1;                            | B a=1;                            | M.a FIELD_NAMED_TYPE_CHANGED
            repeated E a=1;                   | E a=1;                            | M.a FIELD_NUMERIC_LABEL_CHANGED
            repeated double a=1;              | double a=1;                       | M.a FIELD_NUMERIC_LABEL_CHANGED
            ;                                 | required A a=1;                   | M.a REQUIRED_FIELD_ADDED
            A a=1;                            | required A a=1;                   | M.a REQUIRED_FIELD_ADDED
            required A a=1;                   | ;                                 | M.a REQUIRED_FIELD_REMOVED
            oneof o { A a=1; B b=2; }         | oneof o { A a=1; }                | M.b ONEOF_FIELD_REMOVED
            oneof o { A a=1; B b=2; }         | oneof p { A a=1; } B b=2;         | M.b ONEOF_FIELD_REMOVED
            A a=1; B b=2;                     | oneof o { A a=1; B b=2; }         | M.b MULTIPLE_FIELDS_MOVED_TO_ONEOF
            A a=1; oneof o { B b=2; }         | oneof o { A a=1; B b=2; }         | M.a FIELD_MOVED_TO_EXISTING_ONEOF
            extensions 9; extend M { A a=9; } | extensions 9; extend M { E a=9; } | M.a FIELD_KIND_CHANGED
            """)
    @Tag("slow")
    void aChangeIsJudgedByItsRule(String writer, String reader, String expected) {
        assertEquals(Objects.toString(expected, ""), findings(withFields(reader), withFields(writer)));
    }

    @Test
    void aRefusalNamesTheFieldAndTheRule() {
        assertEquals(
                "At M.a, field 1 is string for the reader and int32 for the writer (FIELD_SCALAR_KIND_CHANGED).",
                check(withFields("string a=1;"), withFields("int32 a=1;"))
                        .get(0)
                        .message());
        assertEquals("PACKAGE_CHANGED", findings(parse("package a; message M {}"), parse("message M {}")));
    }

    @Test
    void presenceIsNoOneofButOtherFeaturesCount() {
        var writer = parse("syntax='proto3'; message M { optional M a=1; optional int32 b=2; }");
        assertEquals("", findings(parse("edition='2023'; message M { M a=1; int32 b=3; }"), writer));
        assertEquals(
                "M.a FIELD_KIND_CHANGED",
                findings(
                        parse("edition='2023'; option features.message_encoding=DELIMITED; message M { M a=1; }"),
                        writer));
    }

    @Test
    void aChangeInAReferenceCountsWhereTheSchemaUsesIt() {
        var writer = importing("message A { int32 x=1; } message Unused {}");
        assertEquals("", findings(importing("message A { int64 x=1; }"), writer));
        assertEquals("A.x FIELD_SCALAR_KIND_CHANGED", findings(importing("message A { string x=1; }"), writer));
    }

    @Test
    void aMessageMayMoveToAnotherPackageIfItsFieldsFit() {
        var writer = importing("v1.A", "package v1; message A { int32 x=1; A next=2; }");
        assertEquals("", findings(importing("v2.A", "package v2; message A { int32 x=1; A next=2; }"), writer));
        assertEquals(
                "v2.A.x FIELD_SCALAR_KIND_CHANGED",
                findings(importing("v2.A", "package v2; message A { string x=1; }"), writer));
        assertEquals(
                "M.a FIELD_NAMED_TYPE_CHANGED",
                findings(
                        SchemaChecks.parseStored(SchemaType.PROTOBUF, "import 'a.proto'; message M { v2.A a=1; }"),
                        SchemaChecks.parseStored(SchemaType.PROTOBUF, "import 'a.proto'; message M { v1.A a=1; }")));
    }

    @Test
    void aNamesakeWithOtherFieldsIsAnotherMessage() {
        var types = "message Order { message Item { int64 price=1; } }"
                + " message Stock { message Item { int64 count=1; } }";
        assertEquals(
                "Stock.Item.count FIELD_NAMED_TYPE_CHANGED",
                findings(importing("Stock.Item", types), importing("Order.Item", types)));
    }

    @Test
    @Tag("slow")
    void pairsOfNamesakesAreLimited() {
        assertEquals(SchemaIncompatibility.CHECK_NOT_FINISHED, findings(cycleOfNamesakes(500), cycleOfNamesakes(501)));
    }

    private static ParsedSchema cycleOfNamesakes(int length) {
        return importing("T0.A", repeated(length, "", i -> "message T%d { message A { T%d.A a=1; } }"
                .formatted(i, (i + 1) % length)));
    }

    private static ParsedSchema importing(String imported) {
        return importing("A", imported);
    }

    private static ParsedSchema importing(String type, String imported) {
        return SchemaLibraries.parseNew(new SchemaSource(
                SchemaType.PROTOBUF, "import 'a.proto'; message M { " + type + " a=1; }", Map.of("a.proto", imported)));
    }

    @Test
    @Tag("slow")
    void aLongCycleOfTypesIsFollowedOnce() {
        var chain = "message A { T0 a=1; }"
                + repeated(3_000, "", i -> "message T%d { T%d a=1; T%<d b=2; }".formatted(i, i + 1));
        assertEquals(
                "T3000.x FIELD_SCALAR_KIND_CHANGED",
                findings(
                        importing(chain + "message T3000 { A a=1; float x=2; }"),
                        importing(chain + "message T3000 { A a=1; bool x=2; }")));
    }
}
