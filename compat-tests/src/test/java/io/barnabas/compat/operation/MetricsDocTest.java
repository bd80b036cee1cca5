package io.barnabas.compat.operation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class MetricsDocTest {
    private static final Path FILE = Path.of("../docs/internals/omitted-mbeans.md");
    private static final String START = "<!-- omitted -->\n";
    private static final String END = "<!-- /omitted -->";

    @Test
    void theReferenceListsTheOmittedBeans() throws IOException {
        var text = Files.readString(FILE);
        var expected = text.substring(0, text.indexOf(START))
                + START
                + OmittedBeans.table()
                + text.substring(text.indexOf(END));
        if (Boolean.getBoolean("docs.write")) {
            Files.writeString(FILE, expected);
        }
        assertEquals(expected, Files.readString(FILE), FILE + " is stale: run with -Ddocs.write=true");
    }
}
