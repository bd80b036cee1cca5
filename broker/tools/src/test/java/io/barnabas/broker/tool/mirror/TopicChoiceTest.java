package io.barnabas.broker.tool.mirror;

import java.util.List;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TopicChoiceTest {
    private static List<String> chosen(String text) {
        return Stream.of("a", "ab", "b", "aaa", "logs-1")
                .filter(TopicChoice.of(text)::matches)
                .toList();
    }

    @Test
    void matchesWholeNames() {
        assertEquals(List.of("a"), chosen("a"));
        assertEquals(List.of("a", "ab", "aaa"), chosen("a.*"));
        assertEquals(5, chosen(null).size());
    }

    @Test
    void aCommaMeansOrUnlessItIsPartOfARepetition() {
        assertEquals(List.of("b", "logs-1"), chosen(" b , logs-.*"));
        assertEquals(List.of("b", "aaa"), chosen("a{2,3},b"));
        assertEquals(List.of("aaa"), chosen("a{2,}"));
        assertEquals(List.of("a"), chosen("a,"));
    }

    @Test
    void namesEachPartThatMatchesNothing() {
        var findings = TopicChoice.of("com.example.*, payments_*,(a,b){1,2}|ordres,")
                .unmatched(List.of("com.example.one", "payments_tx", "orders", "a"));
        assertEquals(
                List.of(
                        "The part \"payments_*\" of --topics matches no topic. It is a regular expression, so a prefix is"
                                + " written as \"payments_.*\".",
                        "The part \"ordres\" of --topics matches no topic. Did you mean orders?"),
                findings.stream().map(MigrationFinding::sentence).toList());
        assertEquals(List.of(), TopicChoice.ALL.unmatched(List.of()));
    }

    @Test
    void saysThatAGlobIsNoRegularExpression() {
        var refusal = assertThrows(IllegalArgumentException.class, () -> TopicChoice.of("*"));
        assertTrue(refusal.getMessage().startsWith("--topics needs a regular expression"), refusal::getMessage);
    }
}
