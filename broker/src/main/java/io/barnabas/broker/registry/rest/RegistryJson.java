package io.barnabas.broker.registry.rest;

import java.nio.ByteBuffer;
import java.util.function.Function;
import java.util.stream.Stream;

import io.barnabas.broker.http.HttpReply;
import io.barnabas.broker.registry.rules.RegistryView;
import io.barnabas.broker.registry.state.JsonFields;
import io.barnabas.broker.registry.state.RegistryError;
import io.barnabas.broker.registry.state.RegistryException;
import io.barnabas.broker.registry.state.SchemaContent;
import io.barnabas.broker.registry.state.StoredVersion;
import io.barnabas.broker.text.Json;
import io.barnabas.protocol.heap.HeapShare;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The bodies of the registry's responses. */
final class RegistryJson {
    private static final String CONTENT_TYPE = "application/vnd.schemaregistry.v1+json";

    /** A message may quote the request. */
    private static final int MAX_MESSAGE_CHARS = 1 << 15;

    /** A list exists as a growing buffer, as a string and as bytes. */
    private static final int COPIES_OF_LIST = 4;

    private RegistryJson() {}

    /** Null means that there is no content. */
    static HttpReply reply(Object value) {
        return value == null
                ? reply(204, "")
                : reply(200, value instanceof Json.Verbatim text ? text.json() : JsonFields.print(value));
    }

    static HttpReply error(RegistryException refusal) {
        var message = refusal.getMessage();
        var body = JsonFields.EMPTY
                .with("error_code", refusal.error().code())
                .with("message", message.substring(0, Math.min(message.length(), MAX_MESSAGE_CHARS)));
        return reply(refusal.error().httpStatus(), body.toString());
    }

    private static HttpReply reply(int status, String body) {
        return new HttpReply(status, CONTENT_TYPE, ByteBuffer.wrap(body.getBytes(UTF_8)));
    }

    /** The page that a call asks for. One that is too large is refused, because a client would take a part for the whole. */
    static <T> Json.Verbatim list(RegistryCall call, Stream<T> items, Function<T, Object> toJson) {
        long maxChars = HeapShare.RESPONSE.bytes() / COPIES_OF_LIST;
        var json = new StringBuilder("[");
        call.page(items).forEachOrdered(item -> {
            if (json.length() > maxChars) {
                throw RegistryError.TOO_LARGE.exception("The list has more than " + maxChars
                        + " characters. Read it in parts, with 'offset' and 'limit'.");
            }
            json.append(json.length() > 1 ? "," : "").append(JsonFields.print(toJson.apply(item)));
        });
        return new Json.Verbatim(json.append(']').toString());
    }

    static Json.Verbatim list(RegistryCall call, Stream<?> values) {
        return list(call, values, value -> value);
    }

    static JsonFields subjectAndVersion(StoredVersion version) {
        return JsonFields.EMPTY.with("subject", version.subject().toString()).with("version", version.version());
    }

    /** Has no subject, because the caller may know the schema through another one. */
    static JsonFields schema(StoredVersion version, SchemaContent content) {
        return JsonFields.EMPTY.with("guid", version.guid().toString()).withAll(content.toJson());
    }

    static JsonFields version(StoredVersion version, SchemaContent content) {
        return subjectAndVersion(version)
                .with("id", version.id())
                .withAll(schema(version, content))
                .with("deleted", version.deleted());
    }

    /** A version in the form that a call asks for. */
    static JsonFields version(RegistryCall call, RegistryView view, StoredVersion version) {
        return version(
                version,
                call.form().map(form -> view.schemas().inForm(version, form)).orElse(version.content()));
    }
}
