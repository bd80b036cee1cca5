package io.barnabas.broker.registry.rest;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.stream.IntStream;

import io.barnabas.broker.registry.state.CompactedLogs;
import io.barnabas.broker.registry.state.SchemaContent;
import io.barnabas.broker.schema.SchemaLibraries;
import io.barnabas.broker.schema.SchemaSource;
import io.barnabas.broker.schema.SchemaType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Schemas keep their ids and texts, whoever stored them and however far the log is compacted. */
class StoredSchemasTest {
    private final TestRegistry registry = new TestRegistry();

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            AVRO | {'type': 'string'} | 'string'
            AVRO | {'name':'n.E','symbols':['A'],'type':'enum'} | {'type':'enum','name':'E','namespace':'n','symbols':['A']}
            JSON | { 'title' : 'caf\\u00e9' } | {'title':'café'}
            PROTOBUF | syntax='proto3'; /* old */ message M{int32 a=1;} | syntax = 'proto3'; message M { int32 a = 1; }
            """)
    void anotherPrintersTextKeepsItsIdAndGuid(String type, String stored, String sent) {
        registry.define("TYPE", type).define("STORED", stored).define("SENT", sent);
        registry.stored("a", 1, 7, "'schemaType':$TYPE,'schema':$STORED,'md5':'000102030405060708090a0b0c0d0e0f'");
        IntStream.range(10, 40).forEach(i -> registry.stored("a", i, i, "'schema':$INT"));
        registry.expect("""
                POST /subjects/a/versions {'schemaType':$TYPE,'schema':$SENT} -> {'id':7,'version':1}
                POST /subjects/b/versions {'schemaType':$TYPE,'schema':$SENT} -> {'id':7}
                GET /subjects/b/versions/1 -> {'schema':$STORED,'guid':'00010203-0405-0607-0809-0a0b0c0d0e0f'}
                """);
    }

    @Test
    void thePlaceOfAMapCountsUnlessAnotherRegistryMayHaveLostIt() {
        var source = new SchemaSource(SchemaType.PROTOBUF, "message M { message N {} map<int32, N> a = 1; }", Map.of());
        registry.define("DESCRIPTOR", SchemaLibraries.parseNew(source).serializedText())
                .define("MAPPED", "message M { map<int32, N> a = 1; message N {} }");
        registry.expect("POST /subjects/ours/versions {'schemaType':'PROTOBUF','schema':$MAPPED} -> {'id':1}");
        registry.stored("migrated", 1, 7, "'schemaType':'PROTOBUF','schema':$MAPPED");
        registry.expect("""
                POST /subjects/migrated {'schemaType':'PROTOBUF','schema':$DESCRIPTOR} -> {'id':7}
                POST /subjects/ours/versions {'schemaType':'PROTOBUF','schema':$DESCRIPTOR} -> {'id':8}
                """);
    }

    @Test
    void aLookupFindsTheTextThatAClientHasPrintedWithItsFieldsFirst() {
        var entry = "message AEntry { option map_entry = true; optional int32 key = 1; optional N value = 2; }";
        var reprinted = "message M { map<int32, N> a = 1; message N {} }";
        var source = new SchemaSource(SchemaType.PROTOBUF, reprinted, Map.of());
        registry.define("WRITTEN", "message M { message N {} map<int32, N> a = 1; }")
                .define("REPRINTED", reprinted)
                .define("DESCRIPTOR", SchemaLibraries.parseNew(source).serializedText())
                .define("OTHERPATH", "message M { repeated AEntry a = 1; " + entry + " message N {} }");
        registry.expect("""
                POST /subjects/a/versions {'schemaType':'PROTOBUF','schema':$WRITTEN} -> {'id':1}
                POST /subjects/a {'schemaType':'PROTOBUF','schema':$REPRINTED} -> {'id':1}
                POST /subjects/a {'schemaType':'PROTOBUF','schema':$DESCRIPTOR} -> error 40403
                POST /subjects/a {'schemaType':'PROTOBUF','schema':$OTHERPATH} -> error 40403
                POST /subjects/a/versions {'schemaType':'PROTOBUF','schema':$REPRINTED} -> {'id':2}
                POST /subjects/a {'schemaType':'PROTOBUF','schema':$WRITTEN} -> {'id':1}
                """);
    }

    @Test
    void aClientThatNormalizesGetsTheNormalizedOneOfTwoVersions() {
        var record = "{'type':'record','name':'R','fields':[{'name':'a','type':'double','default':1}]}";
        registry.define("PLAIN", record).define("NORMALIZED", record.replace("1", "1.0"));
        registry.stored("a", 1, 1, "'schema':$NORMALIZED");
        registry.stored("a", 2, 2, "'schema':$PLAIN");
        registry.stored("b", 1, 2, "'schema':$PLAIN");
        registry.expect("""
                POST /subjects/a?normalize=true $PLAIN -> {'id':1}
                POST /subjects/a $PLAIN -> {'id':2}
                POST /subjects/b/versions?normalize=true $PLAIN -> {'id':2}
                """);
    }

    @Test
    void normalizationKeepsSchemasApartWhoseEnumsHaveOtherDefaults() {
        var text = "message M { optional E e = 1; enum E { %s } }";
        registry.define("OPEN", text.formatted("OPEN = 1; PAID = 2;"))
                .define("PAID", text.formatted("PAID = 2; OPEN = 1;"));
        // Another registry has sorted the constants of this producer.
        registry.stored("taken", 1, 1, "'schemaType':'PROTOBUF','schema':$OPEN");
        registry.expect("""
                POST /subjects/taken/versions?normalize=true {'schemaType':'PROTOBUF','schema':$PAID} -> {'id':1}
                POST /subjects/a/versions?normalize=true {'schemaType':'PROTOBUF','schema':$OPEN} -> {'id':1}
                POST /subjects/a/versions?normalize=true {'schemaType':'PROTOBUF','schema':$PAID} -> {'id':2}
                POST /subjects/a?normalize=true {'schemaType':'PROTOBUF','schema':$OPEN} -> {'id':1}
                POST /subjects/a?normalize=true {'schemaType':'PROTOBUF','schema':$PAID} -> {'id':2}
                POST /subjects/b/versions?normalize=true {'schemaType':'PROTOBUF','schema':$PAID} -> {'id':2}
                POST /subjects/b/versions?normalize=true {'schemaType':'PROTOBUF','schema':$OPEN} -> {'id':1}
                """);
    }

    @ParameterizedTest
    @CsvSource({"120, true", "600, false"})
    void aSchemaWithTooManyReferencesIsFoundButGetsNoSuccessor(int count, boolean isParsed) {
        var names = new StringJoiner(",", "[", "]");
        var references = new StringJoiner(",", "'references':[", "]");
        for (int i = 1; i <= count; i++) {
            registry.define("EVENT", "{'type':'fixed','size':1,'name':'E" + i + "'}");
            registry.stored("event", i, i, "'schema':$EVENT");
            names.add("'E" + i + "'");
            references.add("{'name':'E" + i + "','subject':'event','version':" + i + "}");
        }
        registry.define("UNION", names.toString())
                .define("SPACED", " " + names)
                .define("NEXT", names.toString().replace("[", "['null',"));
        registry.stored("a", 1, 999, "'schema':$UNION," + references);
        registry.expect("""
                POST /subjects/a {'schema':$UNION,REFERENCES} -> {'id':999}
                POST /subjects/a/versions?normalize=true {'schema':$UNION,REFERENCES} -> {'id':999}
                POST /subjects/a {'schema':$SPACED,REFERENCES} -> ANSWER
                POST /subjects/a/versions {'schema':$NEXT,REFERENCES} -> error 42209
                POST /subjects/b/versions {'schema':$UNION,REFERENCES} -> error 42209
                """.replace("REFERENCES", references.toString())
                .replace("ANSWER", isParsed ? "{'id':999}" : "error 42209"));
    }

    @Test
    void whatWeWouldRefuseIsServed() {
        registry.define("LAX", "{'type':'record','name':'R','fields':[{'name':'a','type':'int','default':'x'}]}");
        registry.stored("lax", 1, 1, "'schema':$LAX");
        registry.stored("broken", 1, 2, "'schema':'{','metadata':{'properties':{'a':'b'}}");
        registry.stored("xml", 1, 3, "'schemaType':'XML','schema':'<a/>'");
        registry.stored("part", 1, 4, "'schema':$WHOLE,'references':$TO_PART");
        registry.expect("""
                POST /subjects/lax/versions $LAX -> {'id':1}
                POST /subjects/new/versions $LAX -> error 42201
                POST /subjects/broken/versions {'schema':'{'} -> {'id':2}
                POST /subjects/broken/versions $INT -> error 40901 cannot be compared
                GET /schemas/ids/3?format=serialized -> {'schemaType':'XML','schema':'<a/>'}
                GET /schemas/ids/4?format=resolved -> {'schema':$WHOLE}
                DELETE /subjects/part -> [1]
                """);
        registry.as("ann").expect("GET /schemas/ids/4 -> error 40301");
    }

    @Test
    void anIdWithTwoTextsKeepsTheFirstThroughDeletions() {
        registry.stored("a", 1, 1, "'schema':$INT");
        registry.stored("b", 1, 1, "'schema':$STRING");
        registry.expect("POST /subjects/b/versions $STRING -> {'id':2}\nDELETE /subjects/a/versions/1");
        registry.store.compact();
        registry.expect("""
                GET /schemas/ids/1/schema -> 'int'
                DELETE /subjects/a?permanent=true
                GET /schemas/ids/1 -> error 40403
                DELETE /subjects/b/versions/1
                GET /schemas/ids/1 -> error 40403
                """);
    }

    @Test
    @Tag("slow")
    void noSequenceOfRequestsGivesAnIdASecondSchema() {
        int ids = 0;
        for (int seed = 0; seed < 25; seed++) {
            ids += runRandomRequests(seed);
        }
        assertTrue(ids > 200, ids + " ids");
    }

    private static int runRandomRequests(int seed) {
        var random = new Random(seed);
        var tested = new TestRegistry();
        var store = tested.store;
        var meanings = new HashMap<String, SchemaContent>();
        tested.expect("PUT /config/:.__GLOBAL: {'compatibility':'NONE'}");
        tested.stored("a", 1, 1, "'schema':$INT");
        tested.stored("b", 1, 1, "'schema':$LONG");
        tested.stored("b", 2, 1, "'schema':$INT");
        for (int step = 0; step < 200; step++) {
            var image = store.committed;
            image.allVersions()
                    .flatMap(version -> image.schemaOf(version.subject().context(), version.id()).stream())
                    .forEach(schema -> {
                        var id = schema.subject().context() + ":" + schema.id();
                        assertEquals(
                                meanings.computeIfAbsent(id, first -> schema.content()),
                                schema.content(),
                                "seed " + seed);
                    });
            if (step % 20 == 0) {
                store.compact();
                assertEquals(
                        CompactedLogs.visibleState(image), CompactedLogs.visibleState(store.committed), "seed " + seed);
                image.contextsWithIds()
                        .forEach(context -> assertEquals(image.highestId(context), store.committed.highestId(context)));
            }
            assertTrue(tested.send(randomRequest(random)).status() < 500);
        }
        return meanings.size();
    }

    private static String randomRequest(Random random) {
        var subject = List.of("a", "b", ":.c:a").get(random.nextInt(3));
        var schema = List.of("$INT", "$LONG", "$STRING", "$PART").get(random.nextInt(4));
        var path = " /subjects/" + subject;
        var permanent = "?permanent=" + random.nextBoolean();
        return switch (random.nextInt(9)) {
            case 0, 1 -> "POST" + path + "/versions " + schema;
            case 2, 3 ->
                "POST" + path + "/versions {'schema':" + schema + ",'id':" + random.nextInt(1, 8) + ",'version':"
                        + random.nextInt(4) + "}";
            case 4 -> "DELETE" + path + "/versions/" + random.nextInt(1, 4) + permanent;
            case 5, 6 -> "DELETE" + path + permanent;
            case 7 -> "PUT /mode/" + subject + "?force=" + random.nextBoolean() + " {'mode':'IMPORT'}";
            default -> random.nextBoolean() ? "DELETE /mode/" + subject : "DELETE /contexts/c";
        };
    }
}
