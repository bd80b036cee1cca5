package io.barnabas.broker.logging;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;

/** Reads JSON, which may have comments, as in log4j. */
final class Log4jJson {
    private Log4jJson() {}

    static List<Log4jElement> parse(String text) throws IOException {
        var factory = JsonFactory.builder()
                .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS, JsonReadFeature.ALLOW_TRAILING_COMMA)
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(Log4jElement.MAX_DEPTH)
                        .build())
                .build();
        try (var parser = factory.createParser(text)) {
            return parser.nextToken() == JsonToken.START_OBJECT ? children(parser) : List.of();
        } catch (JsonParseException e) {
            throw new IOException(
                    "it is no valid JSON in line " + e.getLocation().getLineNr(), e);
        }
    }

    private static List<Log4jElement> children(JsonParser parser) throws IOException {
        var children = new ArrayList<Log4jElement>();
        for (var name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            parser.nextToken();
            add(name, parser, children);
        }
        return children;
    }

    private static void add(String name, JsonParser parser, List<Log4jElement> to) throws IOException {
        if (parser.hasToken(JsonToken.START_ARRAY)) {
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                add(name, parser, to);
            }
        } else if (parser.hasToken(JsonToken.START_OBJECT)) {
            to.add(new Log4jElement(name, "", children(parser)));
        } else {
            to.add(new Log4jElement(name, parser.getText(), List.of()));
        }
    }
}
