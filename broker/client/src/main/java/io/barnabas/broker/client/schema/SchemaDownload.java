package io.barnabas.broker.client.schema;

import java.io.IOException;
import java.net.URLEncoder;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Gets one schema with all that it refers to. Its methods block, and throw as {@link RegistryClient#get} does. */
final class SchemaDownload {
    private static final Pattern GUID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private final RegistryClient client;
    private final BooleanSupplier isAbandoned;

    /** @param id 0 if the registry's answer has none */
    record Found(int id, SchemaSource source) {}

    /** @param isAbandoned checked before each request, because a hundred slow references would hold the thread */
    SchemaDownload(RegistryClient client, BooleanSupplier isAbandoned) {
        this.client = client;
        this.isAbandoned = isAbandoned;
    }

    Found byId(String id) throws IOException {
        if (GUID.matcher(id).matches()) {
            return found(get("/schemas/guids/" + id, "the schema " + id));
        }
        if (!id.matches("\\d{1,10}") || Long.parseLong(id) > Integer.MAX_VALUE) {
            throw new SchemaException("\"" + id + "\" is no id of a schema.");
        }
        // The answer does not repeat the id.
        return new Found(
                Integer.parseInt(id),
                found(get("/schemas/ids/" + id, "the schema " + id)).source());
    }

    Found latest(String subject) throws IOException {
        var found = found(version(subject, "latest"));
        if (found.id() <= 0) {
            throw RegistryClient.malformed();
        }
        return found;
    }

    private Map<?, ?> version(String subject, String version) throws IOException {
        if (subject.matches("\\.{0,2}")) {
            throw new SchemaException("\"" + subject + "\" is no name of a subject.");
        }
        var path = "/subjects/" + URLEncoder.encode(subject, UTF_8).replace("+", "%20") + "/versions/" + version;
        // A schema can refer to a soft-deleted version.
        return get(path + (version.equals("latest") ? "" : "?deleted=true"), "the subject " + subject);
    }

    private Found found(Map<?, ?> answer) throws IOException {
        var typeName = Objects.toString(answer.get("schemaType"), SchemaType.AVRO.name());
        var type = Stream.of(SchemaType.values())
                .filter(known -> known.name().equals(typeName))
                .findAny()
                .orElseThrow(() -> new SchemaException("Schemas of the type " + typeName + " are not known here."));
        var references = new LinkedHashMap<String, String>();
        addReferences(answer, new HashSet<>(), references);
        return new Found(
                answer.get("id") instanceof Integer id ? id : 0, new SchemaSource(type, text(answer), references));
    }

    private void addReferences(Map<?, ?> answer, Set<String> seen, Map<String, String> texts) throws IOException {
        for (var each : answer.get("references") instanceof List<?> list ? list : List.of()) {
            if (!(each instanceof Map<?, ?> reference
                    && reference.get("name") instanceof String name
                    && reference.get("subject") instanceof String subject
                    && reference.get("version") instanceof Integer version)) {
                throw RegistryClient.malformed();
            }
            // Of two versions under one name, the first counts, as in Confluent's serializers.
            if (seen.add(name)) {
                if (seen.size() > SchemaSource.MAX_REFERENCES
                        || texts.values().stream().mapToLong(String::length).sum() > SchemaSource.MAX_CHARS) {
                    throw new SchemaException("The schema has too many references, or too large ones.");
                }
                var referred = version(subject, version.toString());
                // Added now so that its size counts, and moved behind its own references below.
                texts.put(name, text(referred));
                addReferences(
                        Map.of("references", Objects.requireNonNullElse(referred.remove("references"), List.of())),
                        seen,
                        texts);
                texts.put(name, texts.remove(name));
            }
        }
    }

    private static String text(Map<?, ?> answer) {
        if (answer.get("schema") instanceof String text) {
            return text;
        }
        throw RegistryClient.malformed();
    }

    private Map<?, ?> get(String path, String what) throws IOException {
        if (isAbandoned.getAsBoolean()) {
            throw new SchemaException("Nobody waits for " + what + " any more.");
        }
        return client.get(path, what);
    }
}
