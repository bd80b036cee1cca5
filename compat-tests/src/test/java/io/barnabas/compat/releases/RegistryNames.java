package io.barnabas.compat.releases;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

import com.fasterxml.jackson.databind.JsonNode;
import io.barnabas.compat.cluster.ChildBroker;

/** Calls each route of the built-in schema registry, and each command for it, beside {@link RegisteredSchemas}. */
final class RegistryNames {
    private static final String SUBJECT = "/subjects/" + RegisteredSchemas.SUBJECT;
    private static final List<String> READS = List.of(
            "/",
            "/v1/metadata/id",
            "/v1/metadata/version",
            "/associations/resources/any",
            "/contexts",
            "/contexts/.other/subjects",
            "/subjects",
            SUBJECT + "/versions",
            SUBJECT + "/versions/latest",
            SUBJECT + "/versions/1/schema",
            "/subjects/money/versions/1/referencedby",
            "/subjects/named/metadata?key=owner&value=shop",
            "/schemas",
            "/schemas/types",
            "/schemas/ids/ID?fetchMaxId=true",
            "/schemas/ids/ID/schema",
            "/schemas/ids/ID/subjects",
            "/schemas/ids/ID/versions",
            "/schemas/guids/GUID",
            "/schemas/guids/GUID/ids");

    private static final List<String> COMMANDS = List.of(
            "schema register file=file.avsc",
            "schema check file=file.avsc",
            "schema list",
            "schema list file",
            "schema show " + RegisteredSchemas.SUBJECT,
            "schema compatibility file --set FULL",
            "schema delete file --yes",
            "schema status");

    private static final Map<String, ?> SCHEMA =
            Map.of("schema", "\"int\"", "metadata", Map.of("properties", Map.of("owner", "shop")));

    private final RegistryCalls registry;
    private final Set<String> names = new TreeSet<>();

    private RegistryNames(RegistryCalls registry) {
        this.registry = registry;
    }

    static Set<String> ofRoutes(ChildBroker broker) throws IOException, InterruptedException {
        var found = new RegistryNames(new RegistryCalls(broker));
        found.findSchemas();
        found.findSettings();
        found.findDeletions();
        return found.names;
    }

    /** @param folder where the commands run */
    static void runCommands(BuildCommands commands, Path folder) throws IOException, InterruptedException {
        Files.writeString(folder.resolve("file.avsc"), "\"double\"");
        for (var command : COMMANDS) {
            commands.succeed(command);
        }
    }

    private void findSchemas() throws IOException, InterruptedException {
        call("POST", "/subjects/named/versions", SCHEMA);
        call("POST", "/subjects/named", SCHEMA);
        call("POST", "/compatibility/subjects/named/versions?verbose=true", SCHEMA);
        call("POST", "/compatibility/subjects/named/versions/1?verbose=true", SCHEMA);
        var version = registry.get(SUBJECT + "/versions/1");
        for (var route : READS) {
            var filled = route.replace("/ID", "/" + version.required("id"))
                    .replace("/GUID", "/" + version.required("guid").asText());
            add("GET", route, registry.get(filled));
        }
    }

    private void findSettings() throws IOException, InterruptedException {
        for (var scope : List.of("", "/named")) {
            setAndRemove("/config" + scope, Map.of("compatibility", "FULL", "normalize", false));
            setAndRemove("/mode" + scope, Map.of("mode", "READWRITE"));
        }
    }

    private void setAndRemove(String route, Map<String, ?> setting) throws IOException, InterruptedException {
        call("PUT", route, setting);
        call("GET", route, Map.of());
        call("DELETE", route, Map.of());
    }

    private void findDeletions() throws IOException, InterruptedException {
        registry.succeed("POST", "/subjects/:.brief:named/versions", SCHEMA);
        call("DELETE", "/subjects/:.brief:named/versions/1", Map.of());
        call("DELETE", "/subjects/:.brief:named?permanent=true", Map.of());
        call("DELETE", "/contexts/.brief", Map.of());
    }

    private void call(String method, String route, Map<String, ?> body) throws IOException, InterruptedException {
        add(method, route, registry.succeed(method, route, body));
    }

    private void add(String method, String route, JsonNode answer) {
        names.add("route registry " + method + " " + route);
        JsonNames.add("json registry " + method + " " + route.split("\\?", 0)[0] + " ", answer, names);
    }
}
