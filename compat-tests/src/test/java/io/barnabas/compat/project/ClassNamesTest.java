package io.barnabas.compat.project;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;

import io.barnabas.broker.testing.ManualLinks;
import io.barnabas.compat.releases.Build;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The name of a class must be clear in a stack trace. The classes of release 0.2.0 keep theirs. */
class ClassNamesTest {
    private static final Pattern MAIN_CLASS = Pattern.compile(".*/src/main/java/io/barnabas/.*/(\\w+)\\.java");
    private static final List<String> ALL = new ArrayList<>();
    private static final List<String> NEW = new ArrayList<>();

    @BeforeAll
    static void read() throws IOException {
        for (var file : ManualLinks.files(Build.SOURCES)) {
            var source = MAIN_CLASS.matcher(file.toString());
            if (source.matches()) {
                ALL.add(source.group(1));
            }
        }
        NEW.addAll(ALL);
        // The file has a name once for each class, so a further class of that name remains.
        var old = Files.readString(Build.SOURCES.resolve("compat-tests/src/test/resources/classes-of-0.2.0.txt"));
        List.of(old.split("\\s+", -1)).forEach(NEW::remove);
        assertTrue(NEW.size() > 500, NEW.size() + " new classes were found");
    }

    @Test
    void noNewClassRepeatsAName() {
        assertEquals(
                List.of(),
                NEW.stream()
                        .filter(name -> Collections.frequency(ALL, name) > 1)
                        .toList());
    }

    @Test
    void atMostATenthOfTheNewNamesAreOneWord() {
        var oneWord =
                NEW.stream().filter(name -> name.matches("[A-Z][a-z0-9]*")).toList();
        assertTrue(oneWord.size() * 10 <= NEW.size(), oneWord + " of " + NEW.size());
    }
}
