package io.barnabas.broker.text;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;

import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class TextReaderTest {
    @Test
    void removesTheMarkOfEachEncoding() {
        for (var written : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
            assertEquals("a=ä", TextReader.decode("\uFEFFa=ä".getBytes(written), UTF_8));
            assertEquals("a=b", TextReader.decode("\uFEFFa=b".getBytes(written), ISO_8859_1));
        }
    }

    @Test
    void usesTheCharsetWithoutAMark() {
        assertEquals("ÿ", TextReader.decode(new byte[] {-1}, ISO_8859_1));
        assertEquals("", TextReader.decode(new byte[0], UTF_8));
    }

    @Test
    void refusesMoreThanTheLimit() throws IOException {
        var bytes = "abc".getBytes(UTF_8);
        assertEquals("abc", TextReader.read(new ByteArrayInputStream(bytes), 3, UTF_8));
        assertThrows(IOException.class, () -> TextReader.read(new ByteArrayInputStream(bytes), 2, UTF_8));
    }
}
