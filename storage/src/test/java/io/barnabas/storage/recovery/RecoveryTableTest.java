package io.barnabas.storage.recovery;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

import io.barnabas.storage.dir.RunEnding;
import io.barnabas.storage.recovery.RecoveryTable.RecoveryFacts;
import io.barnabas.storage.recovery.RecoveryTable.SegmentFinding;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Every combination of facts has exactly one row in the table of architecture.md, and gets that row's action. */
class RecoveryTableTest {
    private static final List<Boolean> BOTH = List.of(true, false);
    private static final int FIRST_ENDING_COLUMN = 3;

    @Test
    void everyRowIsDecidedAsDocumented() throws IOException {
        var rows = Files.readAllLines(Path.of("../docs/internals/architecture.md")).stream()
                .dropWhile(line -> !line.startsWith("| the start finds | segment | flushed | clean stop |"))
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> Stream.of(line.substring(1).split("\\|", -1))
                        .map(String::strip)
                        .toList())
                .toList();
        for (var finding : SegmentFinding.values()) {
            for (boolean isLast : BOTH) {
                for (boolean isFlushed : BOTH) {
                    assertDecided(new RecoveryFacts(finding, isLast, isFlushed), rows);
                }
            }
        }
    }

    private static void assertDecided(RecoveryFacts facts, List<List<String>> rows) {
        var matching = rows.stream()
                .filter(row -> row.get(0).equals(words(facts.finding()))
                        && List.of("any", facts.isLast() ? "last" : "closed").contains(row.get(1))
                        && List.of("any", facts.isFlushed() ? "yes" : "no").contains(row.get(2)))
                .map(row -> row.subList(FIRST_ENDING_COLUMN, row.size() - 1))
                .toList();
        var decided = Stream.of(RunEnding.values())
                .map(ending -> words(RecoveryTable.decide(ending, facts)))
                .toList();
        assertEquals(matching, List.of(decided), facts.toString());
    }

    private static String words(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
