package io.barnabas.broker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

import io.barnabas.broker.testing.ManualLinks;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Keeps the manual short. Words are counted as by {@code wc -w}, without the tables that tests generate. */
class ManualLengthTest {
    private static final Path README = Path.of("../README.md");
    private static final Path DOCS = Path.of("../docs");
    private static final Pattern GENERATED = Pattern.compile("(?s)<!-- (\\w+) -->.*?<!-- /\\1 -->");
    private static final Pattern WORD = Pattern.compile("\\S+");

    @Test
    void theReadmeIsShort() throws IOException {
        assertAtMost(700, words(Files.readString(README)), "README.md");
    }

    @Test
    void eachGuideIsShort() throws IOException {
        var guides = ManualLinks.pages(DOCS.resolve("guides"));
        assertFalse(guides.isEmpty());
        for (var guide : guides) {
            assertAtMost(1_000, words(Files.readString(guide)), guide.toString());
        }
    }

    @Test
    void theWholeManualIsShort() throws IOException {
        long sum = words(Files.readString(README));
        for (var page : ManualLinks.pages(DOCS)) {
            sum += words(Files.readString(page));
        }
        assertAtMost(35_000, sum, "README.md with docs");
    }

    @Test
    void onlyGeneratedTextIsLeftOut() {
        assertEquals(4, words("one two\n<!-- a -->\n| x |\n<!-- /a -->\nthree <!-- b -->y<!-- /b --> four"));
    }

    private static long words(String text) {
        return WORD.matcher(GENERATED.matcher(text).replaceAll("")).results().count();
    }

    private static void assertAtMost(int limit, long words, String what) {
        assertTrue(words <= limit, what + " has " + words + " words, and may have " + limit);
    }
}
