package io.barnabas.broker.schema;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

import io.barnabas.broker.text.Json;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.barnabas.broker.schema.SchemaSamples.refused;
import static io.barnabas.broker.schema.SchemaSamples.roundTrip;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

@Tag("slow")
class JsonPatternsTest {
    private static SchemaCodec withPattern(String pattern) {
        var schema = new StringBuilder();
        Json.write(Map.of("type", "string", "pattern", pattern), schema);
        return SchemaLibraries.parse(new SchemaSource(SchemaType.JSON, schema.toString(), Map.of()));
    }

    @Test
    void aPatternThatBacktracksWithoutReadingEnds() {
        var codec = withPattern("(|)".repeat(50) + "(?!)");
        var refusal = assertThrows(SchemaException.class, () -> codec.encode("\"\""));
        assertEquals("The validation takes too long.", refusal.getMessage());
    }

    @Test
    void aGroupMayRepeatThousandsOfTimes() {
        var codec = withPattern("^(\\w|\\s)*$");
        roundTrip(codec, "'" + "gift ".repeat(2_000) + "'");
        refused("does not match", codec, "'" + "gift ".repeat(2_000) + "!'");
        refused("too long", codec, "'" + "gift ".repeat(600_000) + "'");
    }

    @Test
    void theSpellingsOfEcmaScriptAreKnown() {
        Map.of(
                        "^\\p{Letter}\\p{L}{2}$",
                        "Süß",
                        "^[\\p{gc=Decimal_Number}\\p{Script=Greek}]+$",
                        "1α",
                        "^\\p{Alphabetic}\\P{Number}$",
                        "ä-",
                        "^\\u{1F600}$",
                        "😀",
                        "^a[^]$",
                        "ab",
                        "^[[a]+$",
                        "[a",
                        "^{\\w+}$",
                        "{id}",
                        "^[^\\0?]$",
                        "0")
                .forEach((pattern, text) -> {
                    roundTrip(withPattern(pattern), "'" + text + "'");
                    refused("does not match", withPattern(pattern), "'?'");
                });
    }

    @Test
    void patternsKeepTheirMeaning() {
        var patterns =
                List.of("^(?:a|b)+?c{1,2}$", "^[|?*+]+\\+$", "^(?!b)\\p{L}+(?<=a|bc)$", "(?i)^\\Qa|\\E?$", "^a*+$");
        for (var pattern : patterns) {
            for (var text : List.of("", "a", "A|", "abc", "bc", "accc", "|?+", "(+")) {
                if (Pattern.compile(pattern).matcher(text).find()) {
                    assertEquals(text.length() + 2, withPattern(pattern).encode('"' + text + '"').length);
                } else {
                    assertThrows(
                            SchemaException.class, () -> withPattern(pattern).encode('"' + text + '"'), pattern + text);
                }
            }
        }
    }
}
