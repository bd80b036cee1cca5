package io.barnabas.compat.schemas;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.jr.ob.JSON;
import io.barnabas.broker.schema.SchemaType;

/**
 * The versions of a topic's schema, which refers to that of an address. A field has the name of the topic, so a value
 * comes back right only with its own schema.
 *
 * @param topic small letters and digits
 */
public record OrderSchemas(SchemaType type, String topic) {
    public record SchemaBody(SchemaType schemaType, String schema, List<ReferenceBody> references) {}

    public record ReferenceBody(String name, String subject, int version) {}

    public String subject() {
        return topic + "-value";
    }

    /** Protobuf's serializers register an import under its own name. */
    public String addressSubject() {
        return topic + "/address" + (type == SchemaType.PROTOBUF ? ".proto" : "");
    }

    /** Registers the address and the first version, and returns the id of the latter. */
    public int registerWith(ClientDriver client) throws IOException {
        client.register(addressSubject(), address());
        return client.register(subject(), first());
    }

    public JsonNode value() {
        var order = ClientDriver.JSON.createObjectNode().put(topic, "tea");
        order.putObject("to").put("city", "Köln");
        order.putObject("counts").put("cups", -2);
        return order;
    }

    public SchemaBody address() {
        return body(
                List.of(),
                switch (type) {
                    case AVRO -> "{'type':'record','name':'shop.Address','fields':[{'name':'city','type':'string'}]}";
                    case JSON -> "{'$id':'address.json','type':'object','properties':{'city':{'type':'string'}}}";
                    case PROTOBUF -> "syntax = 'proto3'; package shop; message Address { string city = 1; }";
                });
    }

    SchemaBody first() {
        return withNotes(0);
    }

    /** Returns a compatible version with so many more fields. */
    public SchemaBody withNotes(int count) {
        return order(
                "string",
                IntStream.range(0, count)
                        .mapToObj(i -> switch (type) {
                            case AVRO -> ",{'name':'note" + i + "','type':'string','default':''}";
                            case JSON -> ",'note" + i + "':{'type':'string'}";
                            case PROTOBUF -> "string note" + i + " = " + (20_000 + i) + ";";
                        })
                        .collect(Collectors.joining()));
    }

    /** Changes the type of the field that has the topic's name. */
    SchemaBody breaking() {
        return order(type == SchemaType.JSON ? "number" : "double", "");
    }

    SchemaBody nested(int levels) {
        return body(
                List.of(),
                switch (type) {
                    case AVRO ->
                        "{'type':'record','name':'Deep','namespace':'shop','fields':[{'name':'a','type':"
                                + "{'type':'array','items':".repeat(levels) + "'int'" + "}".repeat(levels) + "}]}";
                    case JSON -> "{'type':'array','items':".repeat(levels) + "{}" + "}".repeat(levels);
                    case PROTOBUF -> "syntax = 'proto3';" + "message M {".repeat(levels) + "}".repeat(levels);
                });
    }

    private SchemaBody order(String fieldType, String moreFields) {
        return switch (type) {
            case AVRO -> body(reference("shop.Address"), """
                    {'type':'record','name':'Order','namespace':'shop','fields':[{'name':'%s','type':'%s'},
                     {'name':'to','type':'shop.Address'},{'name':'counts','type':{'type':'map','values':'int'}}%s]}
                    """.formatted(topic, fieldType, moreFields));
            case JSON -> body(reference("address.json"), """
                    {'title':'Order','type':'object','additionalProperties':false,'properties':{'%s':{'type':'%s'},
                     'to':{'$ref':'address.json'},'counts':{'type':'object','additionalProperties':{'type':'integer'}}%s}}
                    """.formatted(topic, fieldType, moreFields));
            case PROTOBUF ->
                body(reference(addressSubject()), """
                    syntax = 'proto3'; package shop; import '%s'; import 'confluent/meta.proto';
                    message Order {
                      %s %s = 1 [(confluent.field_meta) = {doc: 'An "item"', tags: ['A', 'B']}];
                      optional Address to = 2; map<string, int32> counts = 3; %s
                      message Line { string item = 1; }
                    }""".formatted(addressSubject(), fieldType, topic, moreFields));
        };
    }

    private List<ReferenceBody> reference(String name) {
        return List.of(new ReferenceBody(name, addressSubject(), 1));
    }

    private SchemaBody body(List<ReferenceBody> references, String text) {
        return new SchemaBody(type, type == SchemaType.PROTOBUF ? text : text.replace('\'', '"'), references);
    }
}
