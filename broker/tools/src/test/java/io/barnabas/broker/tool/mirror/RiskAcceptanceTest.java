package io.barnabas.broker.tool.mirror;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.barnabas.broker.text.TerminalEscapes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What a value of {@code --accept} covers, and which one a refusal prints. */
class RiskAcceptanceTest {
    private static final MigrationFinding LOSS = MigrationFinding.of(MigrationRisk.LOST_PERMISSIONS, "", "Lost.");

    private static boolean accepts(MigrationFinding finding, String... values) {
        return finding.isAcceptedBy(Stream.of(values)
                .flatMap(value -> RiskAcceptance.parse(value).stream())
                .collect(Collectors.toSet()));
    }

    @Test
    void aNameCoversNoOtherNameKindOrRisk() {
        var finding = LOSS.about(AffectedName.user("User:shop"));
        for (var value : List.of(
                "lost-permissions:user:shop",
                "lost-permissions:User:shop",
                "lost-permissions:user:User:shop",
                "late-records, lost-permissions")) {
            assertTrue(accepts(finding, value), value);
        }
        assertFalse(accepts(
                finding,
                "lost-permissions:user:Shop",
                "lost-permissions:user:*",
                "lost-permissions:group:shop",
                "gained-permissions:user:shop"));
        assertFalse(accepts(LOSS, "lost-permissions:user:shop"));
        assertFalse(accepts(MigrationFinding.obstacle("No."), "lost-permissions"));
    }

    @Test
    void aCommaInANameBeginsNoOtherRisk() {
        assertEquals(
                List.of(RiskAcceptance.of(MigrationRisk.LATE_COMMITS, AffectedName.group("a:b,late-records"))),
                RiskAcceptance.parse("late-commits:group:a:b,late-records"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "late",
                "conflicts:",
                "conflicts:shop",
                "conflicts:user:",
                "conflicts:host:a",
                "conflicts:topic:a,b",
                "conflicts,late-records:topic:a"
            })
    void refusesWhatItCannotRead(String value) {
        var refusal = assertThrows(IllegalArgumentException.class, () -> RiskAcceptance.parse(value));
        assertTrue(refusal.getMessage().contains("\"" + value + "\""), refusal::getMessage);
    }

    @Test
    void aPrintedNameStaysTextInAShell() {
        var finding = LOSS.about(AffectedName.group("it's $HOME\n"));
        var lineFeed = TerminalEscapes.name("\n");
        assertEquals(
                List.of("--accept lost-permissions:group:'it'\"'\"'s \\u0024HOME" + lineFeed + "'"),
                FindingsVerdict.flags(List.of(finding)));
        assertTrue(accepts(finding, "lost-permissions:group:it's $HOME" + lineFeed));
    }

    @Test
    void aPrintedNameStaysTextWithinTheQuotesOfItsSentence() {
        var name = "$(a)`b`!c\";d";
        var printed = "\\u0024(a)\\u0060b\\u0060\\u0021c\\u0022;d";
        var finding = LOSS.about(AffectedName.group(name));
        assertEquals(
                List.of("Lost. \"--accept lost-permissions:group:'" + printed + "'\" accepts that."),
                FindingsVerdict.withFlags(List.of(finding)));
        assertTrue(accepts(finding, "lost-permissions:group:" + printed));
        assertTrue(accepts(finding, "lost-permissions:group:" + name));
    }

    @Test
    void aSentenceHasAFlagForEachOfAFewNames() {
        var findings = IntStream.range(0, 6)
                .mapToObj(i -> LOSS.about(AffectedName.topic("t" + i)))
                .toList();
        assertEquals(
                List.of(
                        "Lost. \"--accept lost-permissions:topic:t0 --accept lost-permissions:topic:t1\" accepts that."),
                FindingsVerdict.withFlags(findings.subList(0, 2)));
        assertEquals(List.of("--accept lost-permissions"), FindingsVerdict.flags(findings));
        assertEquals(
                List.of(
                        "Lost. \"--accept lost-permissions\" accepts that, and every other finding of this risk."
                                + " To accept less, repeat the option for each of the 6 names, as in lost-permissions:topic:t0."),
                FindingsVerdict.withFlags(findings));
        assertTrue(FindingsVerdict.withFlags(List.of(LOSS)).get(0).endsWith("every other finding of this risk."));
    }
}
