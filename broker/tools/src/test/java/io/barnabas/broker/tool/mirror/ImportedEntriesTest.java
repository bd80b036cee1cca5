package io.barnabas.broker.tool.mirror;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ImportedEntriesTest {
    @Test
    void aFullNoteGoesOnInOthersAndShrinksAgain() {
        var versions = IntStream.range(0, 3_000).mapToObj(List::of).toList();
        var written = new ImportedEntries("offsets", Map.of());
        written.setVersions(List.of("group"), versions);
        var notes = written.takeChanges();
        assertEquals(3, notes.size());
        assertTrue(notes.values().stream().allMatch(text -> text.length() <= 32_000));

        var read = new ImportedEntries("offsets", notes);
        assertTrue(versions.stream().allMatch(version -> read.hasVersion(List.of("group"), version)));
        read.retain(Stream.empty());
        notes.replaceAll((key, text) -> null);
        assertEquals(notes, read.takeChanges());
    }
}
