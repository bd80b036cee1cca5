package io.barnabas.broker.schema;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Gets one schema with all that it refers to. Its methods block, and throw as {@link RegistryClient#get} does. */
final class SchemaDownload {
    private static final Pattern GUID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private static final int MAX_CONTEXTS = 100;
    private static final String LATEST = "latest";
    private static final String CHOOSE =
            " Name the context with --subject :.CONTEXT:SUBJECT, or with a URL that ends with /contexts/.CONTEXT."
                    + " The default context is :.:SUBJECT.";

    private final RegistryClient client;
    private final AtomicInteger server;
    private final BooleanSupplier isAbandoned;
    /** Null until the registry has been asked for them. */
    private List<?> contexts;

    /** @param id 0 if the registry's answer has none */
    record Found(int id, SchemaSource source, SchemaOrigin origin) {
        Found(int id, SchemaSource source) {
            this(id, source, SchemaOrigin.CERTAIN);
        }
    }

    private interface RegistryRequest {
        Map<?, ?> send() throws IOException;
    }

    /** @param isAbandoned checked before each request, because a hundred slow references would hold the thread */
    SchemaDownload(RegistryClient client, AtomicInteger server, BooleanSupplier isAbandoned) {
        this.client = client;
        this.server = server;
        this.isAbandoned = isAbandoned;
    }

    /** Takes the subject by which the registry finds the context of the id. */
    Found byId(String id, SubjectName subject) throws IOException {
        boolean isGuid = GUID.matcher(id).matches();
        if (!isGuid && (!id.matches("\\d{1,10}") || Long.parseLong(id) > Integer.MAX_VALUE)) {
            throw new SchemaException("\"" + id + "\" is no id of a schema.");
        }
        var answer = unlessMissing(() -> schema(id, subject)).orElse(null);
        var owners = List.of(subject);
        if (answer == null) {
            // Some registries search only the subject, but a serializer may name its subjects after the records' types.
            answer = schema(id, new SubjectName(subject.context(), ""));
        } else if (owner(answer, subject).context() == null
                && !client.namesContext()
                && !references(answer).isEmpty()) {
            owners = possibleOwners(id, subject, answer);
        }
        var found = found(answer, owners.get(0));
        for (var other : owners.subList(1, owners.size())) {
            if (!found(answer, other).equals(found)) {
                throw ambiguous("The schema " + id, owners);
            }
        }
        // The answer need not repeat the id.
        return isGuid
                ? found
                : new Found(
                        Integer.parseInt(id),
                        found.source(),
                        new SchemaOrigin(doubt(id, subject, found.source()), isOnlyForValues(id, subject)));
    }

    /** Null unless the subject leaves the context open, and the id may mean something else in one of them. */
    private String doubt(String id, SubjectName subject, SchemaSource chosen) throws IOException {
        var others = inOtherContexts(subject);
        try {
            if (others.isEmpty() || exists(subject)) {
                return null;
            }
            var owners = existing(others);
            for (var other : owners.isEmpty() ? others : owners) {
                var rival = unlessMissing(() -> schema(id, new SubjectName(other.context(), "")));
                if (rival.isPresent() && !found(rival.get(), other).source().equals(chosen)) {
                    return "The context " + other.context() + " has another schema with the id " + id + "." + CHOOSE;
                }
            }
            return null;
        } catch (SchemaException e) {
            return "Other contexts could not be searched for the id " + id + "." + CHOOSE;
        }
    }

    private boolean isOnlyForValues(String id, SubjectName subject) throws IOException {
        if (!subject.name().endsWith(RecordPart.KEY.subject(""))) {
            return false;
        }
        var context = query(new SubjectName(subject.context(), ""));
        return optionalList("/schemas/ids/" + id + "/versions" + context).stream()
                .map(each -> each instanceof Map<?, ?> version
                        && String.valueOf(version.get("subject")).endsWith(RecordPart.VALUE.subject("")))
                .reduce(Boolean::logicalAnd)
                .orElse(false);
    }

    /** The registry may have taken the schema from any context that has the subject, and need not say from which. */
    private List<SubjectName> possibleOwners(String id, SubjectName subject, Map<?, ?> answer) throws IOException {
        boolean isInDefault = isSame(answer, id, new SubjectName(null, ""));
        var others = inOtherContexts(subject);
        if (isInDefault && (others.isEmpty() || exists(subject))) {
            return List.of(subject);
        }
        var owners = new ArrayList<SubjectName>();
        for (var other : existing(others)) {
            if (isSame(answer, id, other)) {
                owners.add(other);
            }
        }
        if (owners.isEmpty() && !isInDefault) {
            throw new SchemaException("The registry does not say in which context the schema " + id + " is." + CHOOSE);
        }
        return owners.isEmpty() ? List.of(subject) : owners;
    }

    private boolean isSame(Map<?, ?> answer, String id, SubjectName subject) throws IOException {
        return unlessMissing(() -> schema(id, subject))
                .filter(other ->
                        text(other).equals(text(answer)) && references(other).equals(references(answer)))
                .isPresent();
    }

    /** A subject that the default context lacks is taken from the one context that has it, where readers find it too. */
    Found latest(SubjectName subject) throws IOException {
        Map<?, ?> answer;
        try {
            answer = version(subject, LATEST);
        } catch (SchemaException e) {
            var owners = existing(e.isMissing() ? inOtherContexts(subject) : List.of());
            if (owners.size() != 1) {
                throw owners.isEmpty() ? e : ambiguous("The subject " + subject, owners);
            }
            return latest(owners.get(0));
        }
        var found = found(answer, subject);
        if (found.id() <= 0) {
            throw RegistryClient.malformed();
        }
        return found;
    }

    private List<SubjectName> inOtherContexts(SubjectName subject) throws IOException {
        if (subject.context() != null || client.namesContext()) {
            return List.of();
        }
        if (contexts == null) {
            contexts = optionalList("/contexts");
        }
        return contexts.stream()
                .map(String::valueOf)
                .filter(context -> context.matches("\\.[^:]+"))
                .map(context -> new SubjectName(context, subject.name()))
                .toList();
    }

    private List<?> optionalList(String path) throws IOException {
        try {
            return json(path, path) instanceof List<?> list ? list : List.of();
        } catch (SchemaException e) {
            if (e.isTemporary()) {
                throw e;
            }
            // Registries that lack the path refuse it in various ways.
            return List.of();
        }
    }

    private List<SubjectName> existing(List<SubjectName> subjects) throws IOException {
        if (subjects.size() > MAX_CONTEXTS) {
            throw new SchemaException("The registry has more than " + MAX_CONTEXTS + " contexts to search." + CHOOSE);
        }
        var existing = new ArrayList<SubjectName>();
        for (var subject : subjects) {
            if (exists(subject)) {
                existing.add(subject);
            }
        }
        return existing;
    }

    private boolean exists(SubjectName subject) throws IOException {
        return unlessMissing(() -> version(subject, LATEST))
                .filter(answer -> Objects.equals(owner(answer, subject).context(), subject.context()))
                .isPresent();
    }

    private static SchemaException ambiguous(String what, List<SubjectName> owners) {
        return new SchemaException(what + " is in several contexts, such as "
                + owners.get(0).context() + " and " + owners.get(1).context() + "." + CHOOSE);
    }

    private static Optional<Map<?, ?>> unlessMissing(RegistryRequest request) throws IOException {
        try {
            return Optional.of(request.send());
        } catch (SchemaException e) {
            if (e.isMissing()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private Map<?, ?> schema(String id, SubjectName subject) throws IOException {
        return get(
                GUID.matcher(id).matches() ? "/schemas/guids/" + id : "/schemas/ids/" + id + query(subject),
                "the schema " + id);
    }

    private static String query(SubjectName subject) {
        return subject.inUrl().isEmpty() ? "" : "?subject=" + subject.inUrl();
    }

    private Map<?, ?> version(SubjectName subject, String version) throws IOException {
        var path = "/subjects/" + subject.inPath() + "/versions/" + version;
        // A schema can refer to a soft-deleted version.
        return get(path + (version.equals(LATEST) ? "" : "?deleted=true"), "the subject " + subject);
    }

    private static SubjectName owner(Map<?, ?> answer, SubjectName asked) {
        return answer.get("subject") instanceof String told
                ? SubjectName.parse(told).beside(asked)
                : asked;
    }

    static List<?> references(Map<?, ?> answer) {
        return answer.get("references") instanceof List<?> list ? list : List.of();
    }

    private Found found(Map<?, ?> answer, SubjectName subject) throws IOException {
        var typeName = Objects.toString(answer.get("schemaType"), SchemaType.AVRO.name());
        var type = Stream.of(SchemaType.values())
                .filter(known -> known.name().equals(typeName))
                .findAny()
                .orElseThrow(() -> new SchemaException("Schemas of the type " + typeName + " are not known here."));
        var references = new LinkedHashMap<String, String>();
        try {
            addReferences(references(answer), owner(answer, subject), new HashSet<>(), references);
        } catch (SchemaException e) {
            // The schema itself exists, so callers must not take it for missing.
            throw new SchemaException(e.getMessage());
        }
        return new Found(
                answer.get("id") instanceof Integer id ? id : 0, new SchemaSource(type, text(answer), references));
    }

    private void addReferences(List<?> references, SubjectName parent, Set<String> seen, Map<String, String> texts)
            throws IOException {
        for (var each : references) {
            var reference = SubjectReference.of(each);
            var name = reference.name();
            // Of two versions under one name, the first counts, as in Confluent's serializers.
            if (seen.add(name)) {
                if (seen.size() > SchemaSource.MAX_REFERENCES
                        || texts.values().stream().mapToLong(String::length).sum() > SchemaSource.MAX_CHARS) {
                    throw new SchemaException("The schema has too many references, or too large ones.");
                }
                var qualified = SubjectName.parse(reference.subject()).beside(parent);
                var referred = version(qualified, Integer.toString(reference.version()));
                // Added now so that its size counts, and moved behind its own references below.
                texts.put(name, text(referred));
                addReferences(references(referred), owner(referred, qualified), seen, texts);
                texts.put(name, texts.remove(name));
            }
        }
    }

    static String text(Map<?, ?> answer) {
        if (answer.get("schema") instanceof String text) {
            return text;
        }
        throw RegistryClient.malformed();
    }

    private Map<?, ?> get(String path, String what) throws IOException {
        if (json(path, what) instanceof Map<?, ?> answer) {
            return answer;
        }
        throw RegistryClient.malformed();
    }

    private Object json(String path, String what) throws IOException {
        if (isAbandoned.getAsBoolean()) {
            throw new SchemaException("Nobody waits for " + what + " any more.");
        }
        return client.get(server, path, what);
    }
}
