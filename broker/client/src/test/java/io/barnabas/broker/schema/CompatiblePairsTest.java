package io.barnabas.broker.schema;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import com.networknt.schema.SpecificationVersion;
import io.barnabas.harness.SeedRange;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.barnabas.broker.schema.SchemaChecks.findings;
import static io.barnabas.broker.schema.SchemaChecks.parseNew;
import static io.barnabas.broker.schema.SchemaType.AVRO;
import static io.barnabas.broker.schema.SchemaType.JSON;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Where we call a seeded pair compatible, the reader's library must read the writer's data. */
@Tag("slow")
class CompatiblePairsTest {
    private static final int PAIRS = Integer.getInteger("schema.pairs", 600);
    private static final long SEED = SeedRange.single(1);

    /** Avro 1.12.2 demands as many remaining bytes as an array would take in the reader's type, not the writer's. */
    private static final int PADDING_BYTES = 1_000;

    private static final SchemaGrammar AVRO_SCHEMAS = new SchemaGrammar("""
            type = <plain> | <plain> | <named> | ['null',<plain>] | [<plain>,<named>] | ['null',<named>,<named>]
              | {'type':'array','items':<type>} | {'type':'map','values':<type>}
            plain = 'int' | 'long' | 'float' | 'double' | 'string' | 'bytes' | 'boolean'
            named = {<name>,'type':'fixed','size':<size>} | {<name>,'type':'enum','symbols':<symbols>} | <record>
            record = {<name>,'type':'record','fields':[<first>]} | {<name>,'type':'record','fields':[<first>,<second>]}
            name = 'name':'A<unique>' | 'name':'A<unique>','doc':'d' | 'name':'B<unique>','aliases':['A<unique>']
            size = 1 | 2
            symbols = ['X'] | ['Y','X'] | ['X','Z'],'default':'X'
            first = {'name':'a','type':<type>} | {'name':'b','aliases':['a'],'type':<type>}
            second = {'name':'c','type':<type>} | {'name':'c','type':['null',<plain>],'default':null}
              | {'name':'d','type':['null','int','Top'],'default':null}
            """);

    /**
     * It has no default and no discriminator, for which the rules make exceptions. Objects bypass uniqueItems, which
     * the validator wrongly applies to their values.
     */
    private static final String JSON_RULES = """
            schema = <leaf> | <leaf> | {<object>} | {<object>,<ofObject>} | {<array>} | {<array>,<ofArray>} | {<logic>}
              | {<logic>,<object>} | {<logic>,<ofObject>} | {'allOf':[{<logic>}],<ofArray>}
            inner = <leaf> | <leaf> | <schema> | {'$ref':'#'} | {'$ref':'#/$defs/d'} | {'$ref':'#/$defs/d',<bound>} | false
            leaf = {'type':<type>} | {'type':<type>,<bound>} | {<bound>} | {'enum':[<scalar>,<value>]} | {'const':<scalar>} | {}
            type = 'integer' | 'number' | 'string' | 'boolean' | 'object' | 'array' | ['string','null'] | ['number','string']
            bound = 'minimum':<number> | 'maximum':<number> | 'exclusiveMinimum':<number> | 'exclusiveMaximum':<number>
              | 'multipleOf':2 | 'multipleOf':0.5 | 'minLength':<count> | 'maxLength':<count> | 'pattern':<pattern>
            object = 'properties':{'a':<inner>} | 'properties':{'a':<inner>,'b':<inner>},'type':'object'
              | 'properties':{'a':<inner>},'additionalProperties':<rest> | 'properties':{'a':<inner>},'type':'object','required':[<key>]
              | 'patternProperties':{<pattern>:<inner>},'additionalProperties':<rest> | 'required':[<key>]
              | 'properties':{'a':<inner>},'patternProperties':{<pattern>:<inner>}
            ofObject = 'minProperties':<count> | 'maxProperties':<count> | 'propertyNames':{<bound>} | <ofDraft> | <ofDraft>
            array = 'items':<inner> | 'items':<inner>,'type':'array' | <tuple>
            ofArray = 'minItems':<count> | 'maxItems':<count> | 'anyOf':[{'type':'object'},{'uniqueItems':true}]
              | 'contains':<leaf> | <ofDraft>
            rest = false | true | <leaf>
            logic = 'not':<leaf> | 'not':<schema> | 'anyOf':[<schema>,<schema>] | 'oneOf':[<schema>,<schema>] | 'allOf':[<schema>,<schema>]
              | 'oneOf':[<schema>,<schema>,<leaf>] | 'if':<schema>,'then':<schema> | 'if':<schema>,'then':<schema>,'else':<schema>
            pattern = '^a' | '^b' | 'b' | '^ab?'
            count = 0 | 1 | 2
            number = 0 | 1 | 2 | -1 | 1.5 | 0.25 | 3
            key = 'a' | 'b' | 'ab' | 'c'
            scalar = <number> | <number> | <key> | <key> | '' | 'bab' | null | true | false
            value = <scalar> | <scalar> | [] | {} | [<part>] | [<part>,<part>] | [<part>,<part>,<part>] | {<key>:<part>}
              | {'a':<part>} | {'a':<part>,'b':<part>} | {'a':<part>,'ab':<part>,'c':<part>}
            part = <scalar> | <scalar> | <value>
            """;

    /** The branches have few properties and values, so that they often overlap. */
    private static final SchemaGrammar EVENTS = new SchemaGrammar("""
            union = 'oneOf':[<branch>,<branch><more>]
            more = ,false | ,false | ,false | ,<branch>
            branch = <event> | <event> | <event> | <event> | <event> | {'$ref':'#/$defs/d'} | {'oneOf':[<event>,<event><more>]}
              | {'anyOf':[<event>,<event>]} | {'allOf':[<event>],'not':<event>}
            event = {'type':'object','properties':{<properties>}<closed><required>}
            properties = 'a':<field> | 'b':<field> | 'c':<field> | 'a':<field> | 'b':<field> | 'a':<field>,'b':<field> | 'a':<field>,'c':<field>
              | 'b':<field>,'c':<field>
            closed = ,'additionalProperties':false | ,'additionalProperties':false | ,'unevaluatedProperties':false
              | ,'additionalProperties':false | ,'additionalProperties':false | ,'additionalProperties':{'type':'string'} | ,'title':'open'
            required = ,'minProperties':0 | ,'minProperties':0 | ,'minProperties':0 | ,'required':['a'] | ,'required':['b']
            field = {'type':'integer'} | {'type':'string'} | {'const':1} | {'const':2} | {'enum':[1,2]} | {'enum':[2,'x']} | {} | {}
              | {'oneOf':[{'type':'integer'},{'enum':[1,'x']}]}
            """);

    @Test
    void avroAgreesWithItsLibraryAndReadsTheData() throws IOException {
        int compatible = 0;
        var values = new RandomAvro(SEED);
        for (var pair : pairs(AVRO_SCHEMAS, "{'type':'record','name':'Top','fields':[<first>,<second>]}")) {
            var writer = new Schema.Parser().parse(pair.writer);
            var reader = new Schema.Parser().parse(pair.reader);
            boolean isCompatible = pair.isCompatible(AVRO);
            assertEquals(
                    SchemaCompatibility.checkReaderWriterCompatibility(reader, writer)
                            .getResult()
                            .getIncompatibilities()
                            .isEmpty(),
                    isCompatible,
                    pair::toString);
            if (isCompatible) {
                compatible++;
                for (int i = 0; i < 10; i++) {
                    var bytes = new ByteArrayOutputStream();
                    new GenericDatumWriter<>(writer)
                            .write(values.value(writer), EncoderFactory.get().directBinaryEncoder(bytes, null));
                    bytes.write(new byte[PADDING_BYTES]);
                    var in = DecoderFactory.get().binaryDecoder(bytes.toByteArray(), null);
                    var read = assertDoesNotThrow(
                            () -> new GenericDatumReader<>(writer, reader).read(null, in), pair::toString);
                    assertTrue(GenericData.get().validate(reader, read), pair::toString);
                    assertEquals(PADDING_BYTES, in.inputStream().available(), pair::toString);
                }
            }
        }
        assertBothVerdictsAreCommon(compatible);
    }

    @Test
    void jsonOfDraft7IsAcceptedByTheValidator() throws IOException {
        assertValidatorAgrees(SpecificationVersion.DRAFT_7, """
                tuple = 'items':[<inner>] | 'items':[<inner>],'additionalItems':<rest> | 'items':[<inner>,<inner>],'additionalItems':<rest>
                ofDraft = 'dependencies':{<key>:[<key>]} | 'dependencies':{<key>:<schema>}
                """);
    }

    @Test
    void jsonOfDraft2020IsAcceptedByTheValidator() throws IOException {
        assertValidatorAgrees(SpecificationVersion.DRAFT_2020_12, """
                tuple = 'prefixItems':[<inner>] | 'prefixItems':[<inner>],'items':<rest> | 'prefixItems':[<inner>,<inner>],'items':<rest>
                ofDraft = 'dependentRequired':{<key>:[<key>]} | 'dependentSchemas':{<key>:<schema>} | 'unevaluatedProperties':<rest>
                  | 'unevaluatedItems':<rest> | 'contains':<leaf>,'maxContains':2 | 'contains':<leaf>,'minContains':<count>
                """);
    }

    private static void assertValidatorAgrees(SpecificationVersion draft, String rulesOfDraft) throws IOException {
        var grammar = new SchemaGrammar(JSON_RULES + rulesOfDraft);
        var mapper = new ObjectMapper();
        var values = new LinkedHashSet<JsonNode>();
        for (var random = new Random(SEED); values.size() < 200; ) {
            values.add(mapper.readTree(grammar.text("<value>", random.nextLong())));
        }
        assertReadersAccept(values, draft, grammar, "'allOf':[<schema>],'$defs':{'d':<leaf>}");
    }

    @Test
    void anEvolvedOneOfAcceptsEachObjectThatWasWritten() {
        var mapper = new ObjectMapper();
        var objects = new ArrayList<>(List.of(mapper.createObjectNode()));
        for (var name : List.of("a", "b", "c")) {
            for (var object : List.copyOf(objects)) {
                for (var value : List.<Object>of(1, 2, 3, "x", "y")) {
                    objects.add(object.deepCopy().set(name, mapper.valueToTree(value)));
                }
            }
        }
        assertReadersAccept(objects, SpecificationVersion.DRAFT_2020_12, EVENTS, "<union>,'$defs':{'d':<event>}");
    }

    @Test
    void aValidatorRefusesAnOldStringOnceItHasAFormat() {
        var pair = new TextPair("{\"type\":\"string\"}", "{\"type\":\"string\",\"format\":\"date\"}");
        var validators = com.networknt.schema.SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_7);
        assertEquals(List.of(), validators.getSchema(pair.writer).validate(TextNode.valueOf("soon")));
        assertNotEquals(List.of(), validators.getSchema(pair.reader).validate(TextNode.valueOf("soon")));
        assertFalse(pair.isCompatible(JSON));
    }

    private static void assertReadersAccept(
            Collection<? extends JsonNode> values, SpecificationVersion draft, SchemaGrammar grammar, String keywords) {
        var validators = com.networknt.schema.SchemaRegistry.withDefaultDialect(draft);
        int compatible = 0;
        for (var pair : pairs(grammar, "{'$schema':'" + draft.getDialectId() + "'," + keywords + "}")) {
            if (pair.isCompatible(JSON)) {
                var writer = validators.getSchema(pair.writer);
                var reader = validators.getSchema(pair.reader);
                var written = values.stream()
                        .filter(value -> writer.validate(value).isEmpty())
                        .toList();
                written.forEach(value -> assertEquals(List.of(), reader.validate(value), () -> value + " of " + pair));
                compatible += written.isEmpty() ? 0 : 1;
            }
        }
        assertBothVerdictsAreCommon(compatible);
    }

    private record TextPair(String writer, String reader) {
        boolean isCompatible(SchemaType type) {
            var found = findings(parseNew(type, writer), parseNew(type, reader));
            assertNotEquals(SchemaIncompatibility.CHECK_NOT_FINISHED, found, this::toString);
            return found.equals("ok");
        }
    }

    private static List<TextPair> pairs(SchemaGrammar grammar, String start) {
        var random = new Random(SEED);
        return random.longs()
                .mapToObj(seed -> new TextPair(grammar.text(start, seed), grammar.variant(start, seed, random)))
                .filter(pair -> !pair.writer.equals(pair.reader))
                .limit(PAIRS)
                .toList();
    }

    private static void assertBothVerdictsAreCommon(int compatible) {
        assertTrue(
                compatible > PAIRS / 5 && compatible < PAIRS * 2 / 3, compatible + " of " + PAIRS + " are compatible");
    }
}
