package io.barnabas.broker.tool.terminal;

import java.io.ByteArrayInputStream;
import java.io.IOException;

import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;

class Utf8InputTest {
    private static byte[] read(byte[] bytes) throws IOException {
        return Utf8Input.of(new ByteArrayInputStream(bytes)).readAllBytes();
    }

    @Test
    void utf16BecomesUtf8() throws IOException {
        var text = "a\tKöln 😀\r\n".repeat(5_000);
        assertArrayEquals(text.getBytes(UTF_8), read(("\uFEFF" + text).getBytes(UTF_16LE)));
        assertArrayEquals(text.getBytes(UTF_8), read(("\uFEFF" + text).getBytes(UTF_16BE)));
    }

    @Test
    void otherBytesStay() throws IOException {
        for (var bytes : new byte[][] {{}, {-1}, {-1, -1, 0}, {-2, 'a'}, {'a', -1, -2}}) {
            assertArrayEquals(bytes, read(bytes));
        }
    }
}
