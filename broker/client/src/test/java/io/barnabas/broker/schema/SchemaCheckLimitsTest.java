package io.barnabas.broker.schema;

import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static io.barnabas.broker.schema.CompatibilityPolicy.STRICT;
import static io.barnabas.broker.schema.SchemaChecks.findings;
import static io.barnabas.broker.schema.SchemaChecks.parseNew;
import static io.barnabas.broker.schema.SchemaChecks.parseStored;
import static io.barnabas.broker.schema.SchemaSamples.refused;
import static io.barnabas.broker.schema.SchemaSamples.repeated;
import static io.barnabas.broker.schema.SchemaType.AVRO;
import static io.barnabas.broker.schema.SchemaType.JSON;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Without its limit, each of these would run for hours or fill the heap. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class SchemaCheckLimitsTest {
    private static final String NOT_FINISHED = SchemaIncompatibility.CHECK_NOT_FINISHED;

    /** Compares the text with two values in the place of LEAF. */
    private static String change(SchemaType type, String text, String ofWriter, String ofReader) {
        return findings(parseNew(type, text.replace("LEAF", ofWriter)), parseNew(type, text.replace("LEAF", ofReader)));
    }

    private static String narrowed(String jsonSchema) {
        return change(JSON, jsonSchema, "{'maxLength':2}", "{'maxLength':1}");
    }

    /** Each definition has the next in the place of NEXT. */
    private static String chain(int length, String link) {
        return "{'allOf':[{'$ref':'#/$defs/0'}],'$defs':{"
                + repeated(
                        length, ",", i -> "'" + i + "':" + link.replace("NEXT", "{'$ref':'#/$defs/" + (i + 1) + "'}"))
                + ",'" + length + "':LEAF}}";
    }

    private static String doublingRecords(String fieldEnd) {
        var text = "{'type':'record','name':'T0','fields':[{'name':'n','type':LEAF,'default':0}]}";
        for (int i = 1; i < 60; i++) {
            text = "{'type':'record','name':'T%d','fields':[{'name':'a','type':%s%s},{'name':'b','type':'T%d'%s}]}"
                    .formatted(i, text, fieldEnd, i - 1, fieldEnd);
        }
        return text;
    }

    @Test
    void aSharedTypeIsComparedOnce() {
        assertEquals(
                "TYPE_MISMATCH T59" + ".a".repeat(59) + ".n", change(AVRO, doublingRecords(""), "'long'", "'int'"));
        assertTrue(narrowed(chain(2_000, "{'type':'object','properties':{'a':NEXT,'b':NEXT}}"))
                .startsWith("BOUND_NARROWED a.a."));
    }

    @Test
    void wideSchemasAreJudgedAndTheirFaultsCapped() {
        var avro = "{'type':'record','name':'R','fields':["
                + repeated(25_000, ",", i -> "{'name':'f" + i + "','type':LEAF}") + "]}";
        assertEquals(repeated(20, ", ", i -> "TYPE_MISMATCH R.f" + i), change(AVRO, avro, "'long'", "'int'"));
        var json = "{'properties':{" + repeated(25_000, ",", i -> "'f" + i + "':{'type':LEAF}") + "}}";
        assertEquals("ok", change(JSON, json, "'integer'", "'number'"));
        var events = "{'oneOf':["
                + repeated(
                        200,
                        ",",
                        i -> "{'type':'object','required':['is'],'properties':{'is':{'const':" + i
                                + "},'n':{'type':LEAF}}}")
                + "]}";
        assertEquals("ok", change(JSON, events, "'integer'", "'number'"));
    }

    @Test
    void manyBranchesWithoutADiscriminatorAreJudged() {
        var events = "{'oneOf':["
                + repeated(40, ",", i -> "{'properties':{'e" + i + "':{'type':LEAF}},'additionalProperties':false}")
                + "],'type':'object'}";
        assertEquals("ok", change(JSON, events, "'integer'", "'number'"));
        assertTrue(change(JSON, events, "'number'", "'integer'").startsWith("TYPE_NARROWED e0"));
    }

    @Test
    void endlessChecksEndWithoutAClock() {
        assertEquals(NOT_FINISHED, narrowed("{'allOf':[" + repeated(60, ",", i -> "{'anyOf':[LEAF,LEAF]}") + "]}"));
        assertEquals(NOT_FINISHED, narrowed(chain(45, "{'anyOf':[NEXT,NEXT]}")));
        assertEquals(NOT_FINISHED, narrowed(chain(200, "NEXT")));
        assertEquals(NOT_FINISHED, narrowed("{'anyOf':[{'$ref':'#'},LEAF]}"));
        assertEquals(
                NOT_FINISHED, change(JSON, "LEAF", "{'const':'" + "a".repeat(99) + "'}", "{'pattern':'(.*a){30}b'}"));
        var namesakes = "[" + repeated(3_000, ",", i -> "{'type':'fixed','name':'n" + i + ".F','size':LEAF}") + "]";
        assertEquals(NOT_FINISHED, change(AVRO, namesakes, "1", "2"));
    }

    @Test
    void theClockEndsACheckAndAllThatShareItsBudget() {
        var nanos = new AtomicLong();
        var budget = new CheckBudget(() -> nanos.addAndGet(1_000_000_000));
        var large = parseNew(AVRO, doublingRecords("").replace("LEAF", "'int'"));
        var small = parseNew(AVRO, "'int'");
        assertEquals(
                NOT_FINISHED, large.checkReads(large, STRICT, budget).get(0).rule());
        assertEquals(
                NOT_FINISHED, small.checkReads(small, STRICT, budget).get(0).rule());
    }

    @Test
    void parsingHasLimits() {
        IntFunction<String> arrays =
                depth -> "{'type':'array','items':".repeat(depth) + "{'type':'string'}" + "}".repeat(depth);
        for (var type : List.of(AVRO, JSON)) {
            assertEquals(type, parseNew(type, arrays.apply(99)).type());
            refused("100", () -> parseNew(type, arrays.apply(101)));
            refused("depth", () -> parseStored(type, arrays.apply(30_000)));
        }
        refused(
                "too long to check",
                () -> parseNew(AVRO, doublingRecords(",'default':{}").replace("LEAF", "'int'")));
        refused(
                "100 levels",
                () -> parseNew(AVRO, "{'type':'record','name':'R','fields':[{'name':'r','type':'R','default':{}}]}"));
        refused("exponent", () -> parseNew(JSON, "{'multipleOf':1e999999999}"));
        refused(
                "addresses",
                () -> parseNew(
                        JSON,
                        "{'$id':'" + "a".repeat(1_900) + "/','anyOf':["
                                + repeated(9_000, ",", i -> "{'$id':'" + i + "'}") + "]}"));
    }

    @Test
    void whatALibraryWouldTripOverIsRefusedInWords() {
        refused(
                "\"order\"",
                () -> parseNew(AVRO, "{'type':'record','name':'R','fields':[{'name':'a','type':'int','order':1}]}"));
        var file = FileDescriptorProto.newBuilder().setName("a.proto").addPublicDependency(16);
        refused(
                "public or weak",
                () -> parseNew(
                        SchemaType.PROTOBUF,
                        Base64.getEncoder().encodeToString(file.build().toByteArray())));
    }

    @Test
    void aTextIsRefusedIfItsStoredFormWouldBeTooLong() {
        var text = "{'title':'" + "a".repeat(SchemaSource.MAX_CHARS - 500) + "','enum':["
                + repeated(100, ",", i -> "1e9") + "]}";
        assertEquals(JSON, parseStored(JSON, text).type());
        refused("characters", () -> parseNew(JSON, text));
    }
}
