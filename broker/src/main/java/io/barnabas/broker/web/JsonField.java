package io.barnabas.broker.web;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Predicate;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonStreamContext;

/** A path such as customer.name. It selects all values below that field, and searches every item of an array. */
record JsonField(String path) {
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    JsonField {
        if (path.length() > RecordSearch.MAX_CHARACTERS) {
            throw new IllegalArgumentException(
                    "A field may have at most " + RecordSearch.MAX_CHARACTERS + " characters.");
        }
    }

    /** False if the bytes are no JSON. */
    boolean anyMatches(ByteBuffer json, Predicate<String> test) {
        byte[] bytes = new byte[json.remaining()];
        json.duplicate().get(bytes);
        // For each open object or array: how much of the path has matched; negative if the path does not lead there.
        var matched = new ArrayDeque<>(List.of(0));
        try (var in = FACTORY.createParser(bytes)) {
            for (var token = in.nextToken(); token != null; token = in.nextToken()) {
                if (token.isStructStart()) {
                    matched.push(step(matched.element(), in.getParsingContext().getParent()));
                } else if (token.isStructEnd()) {
                    matched.pop();
                } else if (token.isScalarValue()
                        && step(matched.element(), in.getParsingContext()) > path.length()
                        && test.test(in.getText())) {
                    return true;
                }
            }
            return false;
        } catch (IOException noJson) {
            return false;
        }
    }

    /** Returns the matched length of the path after this field. A name may contain dots, as a union's branch does. */
    private int step(int matched, JsonStreamContext place) {
        if (matched < 0 || matched > path.length() || !place.inObject()) {
            return matched;
        }
        int end = matched + place.getCurrentName().length();
        return path.startsWith(place.getCurrentName(), matched) && (end == path.length() || path.charAt(end) == '.')
                ? end + 1
                : -1;
    }
}
