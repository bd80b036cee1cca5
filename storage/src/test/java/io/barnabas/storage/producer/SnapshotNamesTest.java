package io.barnabas.storage.producer;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

import io.barnabas.storage.file.RealDisk;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

@Isolated("changes the default locale")
class SnapshotNamesTest {
    private static final Locale ARABIC_DIGITS = Locale.forLanguageTag("ar-EG-u-nu-arab");
    private static final String NAME = "00000000000000000042.snapshot";

    @TempDir
    Path dir;

    @Test
    void namesHaveLatinDigitsInAnyLanguage() throws IOException {
        var before = Locale.getDefault(Locale.Category.FORMAT);
        Locale.setDefault(Locale.Category.FORMAT, ARABIC_DIGITS);
        try {
            new ProducerSnapshots(new RealDisk(), dir).write(42, List.of(), false);
        } finally {
            Locale.setDefault(Locale.Category.FORMAT, before);
        }
        assertTrue(Files.exists(dir.resolve(NAME)));
    }

    @Test
    void aSnapshotWithOtherDigitsIsStillLoaded() throws IOException {
        var old = String.format(ARABIC_DIGITS, "%020d.snapshot", 42);
        var ofNames = Charset.forName(System.getProperty("sun.jnu.encoding"));
        assumeTrue(ofNames.newEncoder().canEncode(old), "File names cannot have such digits here");
        Files.write(dir.resolve(old), SnapshotCodec.encode(List.of()));
        var loaded = new ProducerSnapshots(new RealDisk(), dir).loadLatest();
        assertEquals(42, loaded.orElseThrow().offset());
        assertEquals(List.of(NAME), new RealDisk().list(dir));
    }
}
