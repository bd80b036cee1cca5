package io.barnabas.broker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class GuaranteesDocTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern NAME = Pattern.compile("`(\\w+)`");

    @Test
    void eachRowNamesTestsThatExist() throws IOException {
        var files = new HashSet<String>();
        for (var module : List.of("storage", "raft-metadata", "broker", "broker/tools", "compat-tests")) {
            try (var found = Files.walk(ROOT.resolve(module).resolve("src/test/java"))) {
                found.forEach(file -> files.add(file.getFileName().toString()));
            }
        }
        var rows = Files.readAllLines(ROOT.resolve("docs/reference/guarantees.md")).stream()
                .filter(line -> line.startsWith("| ") && !line.endsWith("| Test |"))
                .toList();

        assertFalse(rows.isEmpty());
        for (var row : rows) {
            var tests = NAME.matcher(row.substring(row.lastIndexOf(" | ")))
                    .results()
                    .map(name -> name.group(1) + ".java")
                    .toList();
            assertTrue(!tests.isEmpty() && files.containsAll(tests), row);
        }
    }
}
