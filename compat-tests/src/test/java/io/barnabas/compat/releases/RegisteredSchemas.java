package io.barnabas.compat.releases;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.mirror.Side;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Schemas of each format in the built-in registry, with a reference, a context, settings and both kinds of deletion. Each
 * check registers another one at each broker.
 */
final class RegisteredSchemas implements ReleasedState {
    static final String SUBJECT = "invoices-value";

    private static final String MONEY =
            "{\"type\":\"record\",\"name\":\"Money\",\"fields\":[{\"name\":\"cents\",\"type\":\"long\"}]}";
    private static final List<String> VERSIONS = List.of(
            "money/versions/1",
            SUBJECT + "/versions/1",
            SUBJECT + "/versions/2",
            "proto/versions/1",
            ":.other:json/versions/1",
            "retired/versions/1?deleted=true");
    private static final Map<String, String> SETTINGS =
            Map.of("/config/" + SUBJECT, "compatibilityLevel", "/mode/money", "mode");

    private final Side cluster;
    private final Set<Integer> ids = new HashSet<>();
    private Map<String, String> facts;

    RegisteredSchemas(Side cluster) {
        this.cluster = cluster;
    }

    @Override
    public void create(BuildCommands release) throws Exception {
        var registry = new RegistryCalls(cluster.nodes().get(0));
        registerNew(registry, "money", Map.of("schema", MONEY));
        registry.succeed("PUT", "/mode/money", Map.of("mode", "READONLY"));
        registry.succeed("PUT", "/config/" + SUBJECT, Map.of("compatibility", "FULL_TRANSITIVE"));
        registerNew(registry, SUBJECT, invoice());
        registerNew(registry, SUBJECT, invoice("note"));
        registerNew(
                registry,
                "proto",
                Map.of("schemaType", "PROTOBUF", "schema", "syntax = \"proto3\"; message Note { string text = 1; }"));
        registry.succeed(
                "POST",
                "/subjects/:.other:json/versions",
                Map.of("schemaType", "JSON", "schema", "{\"type\":\"string\"}"));
        registerNew(registry, "retired", Map.of("schema", "\"long\""));
        registry.succeed("DELETE", "/subjects/retired", Map.of());
        // It has the highest id, which must not be given again.
        registerNew(registry, "erased", Map.of("schema", "\"bytes\""));
        registry.succeed("DELETE", "/subjects/erased", Map.of());
        registry.succeed("DELETE", "/subjects/erased?permanent=true", Map.of());
        facts = facts(cluster.nodes().get(0));
    }

    /** What a broker shows of the schemas that {@link #create} has registered. */
    static Map<String, String> facts(ChildBroker broker) throws IOException, InterruptedException {
        var registry = new RegistryCalls(broker);
        var facts = new TreeMap<String, String>();
        for (var route : VERSIONS) {
            var version = registry.get("/subjects/" + route);
            for (var field : List.of("id", "guid", "schemaType", "schema", "references", "deleted")) {
                facts.put(field + " of schema " + route, version.path(field).toString());
            }
        }
        for (var setting : SETTINGS.entrySet()) {
            facts.put(
                    "registry " + setting.getKey(),
                    registry.get(setting.getKey()).required(setting.getValue()).asText());
        }
        return facts;
    }

    @Override
    public void assertIntact(BuildCommands commands) throws Exception {
        for (var broker : cluster.nodes()) {
            assertEquals(facts, facts(broker));
            var fixed = "{\"type\":\"fixed\",\"name\":\"Bytes\",\"size\":" + ids.size() + "}";
            registerNew(new RegistryCalls(broker), "fixed-" + ids.size(), Map.of("schema", fixed));
        }
    }

    @Override
    public void finish(BuildCommands today) throws Exception {
        var registry = new RegistryCalls(cluster.nodes().get(0));
        assertEquals(
                facts.get("id of schema " + SUBJECT + "/versions/1"),
                Integer.toString(register(registry, SUBJECT, invoice())));
        registerNew(registry, SUBJECT, invoice("note", "terms"));
        assertEquals(
                "[1,2,3]", registry.get("/subjects/" + SUBJECT + "/versions").toString());
    }

    private void registerNew(RegistryCalls registry, String subject, Map<String, ?> schema) throws Exception {
        int id = register(registry, subject, schema);
        assertTrue(ids.add(id), "the id " + id + " was given twice");
    }

    private static int register(RegistryCalls registry, String subject, Map<String, ?> schema) throws Exception {
        return registry.succeed("POST", "/subjects/" + subject + "/versions", schema)
                .required("id")
                .asInt();
    }

    private static Map<String, ?> invoice(String... optionalFields) {
        var schema = new StringBuilder(
                "{\"type\":\"record\",\"name\":\"Invoice\",\"fields\":[{\"name\":\"sum\",\"type\":\"Money\"}");
        for (var name : optionalFields) {
            schema.append(",{\"name\":\"").append(name).append("\",\"type\":\"string\",\"default\":\"\"}");
        }
        return Map.of(
                "schema",
                schema + "]}",
                "references",
                List.of(Map.of("name", "Money", "subject", "money", "version", 1)));
    }
}
