package io.barnabas.broker.clientmetrics;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Turns the MetricsData of a push into the body of an OTLP request, which has the same form. It reads only the outer
 * levels: the metrics themselves are copied as bytes. Stateless, any thread.
 */
final class OtlpMetrics {
    /** Each resource gets the labels, so their number limits how much a push can grow. Clients have one. */
    static final int MAX_RESOURCES = 100;

    // The numbers of fields in OTLP's messages.
    private static final int RESOURCE_METRICS = 1;
    private static final int RESOURCE = 1;
    private static final int SCOPE_METRICS = 2;
    private static final int SCHEMA_URL = 3;
    private static final int ATTRIBUTES = 1;
    private static final int KEY = 1;
    private static final int VALUE = 2;
    private static final int STRING_VALUE = 1;

    private OtlpMetrics() {}

    /** Both parts are encoded fields, with one character for each byte. */
    private record Resource(String attributes, String schemaUrl) {}

    /**
     * Adds the labels to each resource as attributes. They replace the client's attributes of the same names, so that
     * no client can pose as another. Equal resources become one: the Java client repeats its own for each metric.
     */
    static byte[] labelled(ByteBuffer metricsData, Map<String, String> labels) throws IOException {
        var scopesByResource = new LinkedHashMap<Resource, ByteArrayOutputStream>();
        for (var fields = new ProtobufFields(metricsData); fields.next(); ) {
            if (fields.is(RESOURCE_METRICS)) {
                collect(fields.value(), labels.keySet(), scopesByResource);
            }
        }
        var added = attributes(labels);
        var body = new ByteArrayOutputStream();
        scopesByResource.forEach((resource, scopes) -> {
            var entry = new ByteArrayOutputStream();
            ProtobufFields.write(entry, RESOURCE, (resource.attributes() + added).getBytes(ISO_8859_1));
            entry.writeBytes(scopes.toByteArray());
            entry.writeBytes(resource.schemaUrl().getBytes(ISO_8859_1));
            ProtobufFields.write(body, RESOURCE_METRICS, entry.toByteArray());
        });
        return body.toByteArray();
    }

    private static void collect(
            ByteBuffer resourceMetrics, Set<String> reserved, Map<Resource, ByteArrayOutputStream> scopesByResource)
            throws IOException {
        var attributes = new ByteArrayOutputStream();
        var schemaUrl = new ByteArrayOutputStream();
        var scopes = new ByteArrayOutputStream();
        for (var fields = new ProtobufFields(resourceMetrics); fields.next(); ) {
            if (fields.is(RESOURCE)) {
                copyAttributes(fields.value(), reserved, attributes);
            } else if (fields.is(SCOPE_METRICS)) {
                fields.copyTo(scopes, SCOPE_METRICS);
            } else if (fields.is(SCHEMA_URL)) {
                fields.copyTo(schemaUrl, SCHEMA_URL);
            }
        }
        if (scopes.size() > 0) {
            var resource = new Resource(attributes.toString(ISO_8859_1), schemaUrl.toString(ISO_8859_1));
            scopes.writeTo(scopesByResource.computeIfAbsent(resource, first -> new ByteArrayOutputStream()));
        }
        if (scopesByResource.size() > MAX_RESOURCES) {
            throw new TooLargeException();
        }
    }

    private static void copyAttributes(ByteBuffer resource, Set<String> reserved, ByteArrayOutputStream out)
            throws IOException {
        for (var fields = new ProtobufFields(resource); fields.next(); ) {
            if (fields.is(ATTRIBUTES) && !isNamed(fields.value(), reserved)) {
                fields.copyTo(out, ATTRIBUTES);
            }
        }
    }

    /** A field may be repeated, so every key counts. */
    private static boolean isNamed(ByteBuffer attribute, Set<String> names) throws IOException {
        for (var fields = new ProtobufFields(attribute); fields.next(); ) {
            if (fields.is(KEY) && names.contains(UTF_8.decode(fields.value()).toString())) {
                return true;
            }
        }
        return false;
    }

    private static String attributes(Map<String, String> labels) {
        var all = new ByteArrayOutputStream();
        labels.forEach((name, text) -> {
            var value = new ByteArrayOutputStream();
            ProtobufFields.write(value, STRING_VALUE, text.getBytes(UTF_8));
            var attribute = new ByteArrayOutputStream();
            ProtobufFields.write(attribute, KEY, name.getBytes(UTF_8));
            ProtobufFields.write(attribute, VALUE, value.toByteArray());
            ProtobufFields.write(all, ATTRIBUTES, attribute.toByteArray());
        });
        return all.toString(ISO_8859_1);
    }
}
