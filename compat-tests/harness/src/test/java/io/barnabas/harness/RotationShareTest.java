package io.barnabas.harness;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RotationShareTest {
    private static final List<Integer> CASES = IntStream.range(0, 49).boxed().toList();

    private static List<RotationShare> allParts() {
        return IntStream.rangeClosed(1, RotationShare.PARTS)
                .mapToObj(part -> new RotationShare(part, 1))
                .toList();
    }

    @Test
    void itsTextChoosesItAgain() {
        var rotation = RotationShare.parse("3-0a2b3c4d");
        assertEquals(new RotationShare(3, 0x0a2b3c4d), rotation);
        assertEquals(rotation, RotationShare.parse(rotation.toString()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "3", "0-1a", "9-1a", "3-", "3-xyz", "3-0123456789abcdef"})
    void anotherTextIsRefused(String text) {
        assertThrows(IllegalArgumentException.class, () -> RotationShare.parse(text));
    }

    @Test
    void eightPartsHaveEveryEntryAndEveryCase() {
        RotationShare.table()
                .forEach((entry, part) -> assertEquals(
                        part == RotationShare.EVERY_PART ? RotationShare.PARTS : 1,
                        allParts().stream().filter(each -> each.includes(entry)).count(),
                        entry));
        assertEquals(
                CASES,
                allParts().stream()
                        .flatMap(each -> each.eighthOf(CASES).stream())
                        .sorted()
                        .toList());
    }

    @Test
    void aClassThatTheTableLacksRunsInEveryPart() {
        assertTrue(allParts().stream().allMatch(each -> each.includes("ForgottenIT")));
    }

    @Test
    void theSeedChoosesTheSample() {
        assertEquals(new RotationShare(1, 7).choose(CASES, 5), new RotationShare(2, 7).choose(CASES, 5));
        assertNotEquals(new RotationShare(1, 7).choose(CASES, 5), new RotationShare(1, 8).choose(CASES, 5));
        assertEquals(49, new RotationShare(1, 7).choose(CASES, 100).size());
    }

    @Test
    void theTableMayBeUntidyButNotAmbiguous() {
        assertEquals(Map.of("A", 0, "B", 2, "C", 2), RotationShare.table("# all\r\n\r\n all\tA \r\n2  B C"));
        assertThrows(IllegalArgumentException.class, () -> RotationShare.table("1 A\n2 A"));
        assertThrows(IllegalArgumentException.class, () -> RotationShare.table("9 A"));
    }
}
