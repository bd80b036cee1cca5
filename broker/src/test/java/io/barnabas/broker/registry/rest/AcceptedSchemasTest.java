package io.barnabas.broker.registry.rest;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.barnabas.broker.registry.state.JsonFields;
import io.barnabas.broker.schema.SchemaType;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** The least heap that accepts a schema also finds it, in each form that serializers send. */
class AcceptedSchemasTest {
    private static final int ITEMS = 60;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            AVRO     | {'type':'record','name':'a.R','fields':[ | {'name':'a#','type':{'type':'fixed','name':'n#.F','size':1}}, | {'name':'z','type':'R'}]}
            JSON     | {'oneOf':[                               | {'const':#},                                   | {}]}
            PROTOBUF | syntax='proto3';package com.shop.orders; | message Event#{string column_name=1;Event1 e=2;} | ``
            PROTOBUF | syntax='proto3';message M{               | optional int32 column_name_#=#;                | }
            PROTOBUF | syntax='proto3';message M{               | map<int32,M> column_name_#=#;                  | }
            PROTOBUF | syntax='proto2';message M{}enum E{       | CONSTANT_#=#;                                  | }
            PROTOBUF | syntax='proto3';import 'confluent/meta.proto';message M{ | M a#=#[(confluent.field_meta).doc='DOC']; | }
            """)
    void afterARestart(SchemaType type, String start, String item, String end) {
        var text = IntStream.rangeClosed(1, ITEMS)
                .mapToObj(i -> item.replace("#", Integer.toString(i)))
                .collect(Collectors.joining("", start, end))
                .replace("DOC", "A sentence about the field. ".repeat(3));
        var body = "{'schemaType':'" + type + "','schema':$SCHEMA}";
        var first = new TestRegistry().define("SCHEMA", text);
        first.heapBytes = 50_000;
        while (first.send("POST /subjects/a/versions " + body).status() != 200) {
            first.heapBytes += first.heapBytes / 16;
            assertTrue(first.heapBytes < 4 << 20, "the schema is not accepted");
        }
        var forms = new ArrayList<>(List.of(text, text.replace("{", " {\n    ")));
        if (type == SchemaType.PROTOBUF) {
            forms.add(JsonFields.parse(restarted(first).text("GET /schemas/ids/1?format=serialized"))
                    .text("schema"));
        }

        for (var form : forms) {
            for (var route : List.of("", "?normalize=true", "/versions", "/versions?normalize=true")) {
                restarted(first)
                        .define("SCHEMA", form)
                        .expect("POST /subjects/a" + route + " " + body + " -> {'id':1}");
            }
        }
    }

    private static TestRegistry restarted(TestRegistry before) {
        var registry = new TestRegistry();
        registry.heapBytes = before.heapBytes;
        registry.store.append(before.store.log);
        return registry;
    }
}
