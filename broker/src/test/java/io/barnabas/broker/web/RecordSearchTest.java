package io.barnabas.broker.web;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Random;

import io.barnabas.protocol.record.Header;
import io.barnabas.protocol.record.Record;
import org.junit.jupiter.api.Test;

import static io.barnabas.broker.web.PageDecoder.DecodedRecord.NONE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RecordSearchTest {
    private static boolean finds(String typed, byte[] value) {
        return new RecordSearch(typed, "all").findIn(new Record(0, 0, null, ByteBuffer.wrap(value), List.of()), NONE)
                != null;
    }

    private static String word(Random random, int length) {
        var letters = List.of("a", "a", "A", "ä", "Ä", "😀");
        var word = new StringBuilder();
        random.ints(length, 0, letters.size()).forEach(i -> word.append(letters.get(i)));
        return word.toString();
    }

    @Test
    void textIsFoundWhereStringFindsIt() {
        var random = new Random(1);
        for (int i = 0; i < 3_000; i++) {
            String typed = word(random, 1 + random.nextInt(6));
            // Some matches lie across the end of the characters that are decoded at once.
            String value = "-".repeat(i % 5 == 0 ? 8_180 : 0) + word(random, random.nextInt(30));
            assertEquals(
                    value.toLowerCase(Locale.ROOT).contains(typed.toLowerCase(Locale.ROOT)),
                    finds(typed, value.getBytes(UTF_8)),
                    "case " + i);
        }
    }

    @Test
    void binaryDataAreFoundByTextNumberAndBytes() {
        byte[] binary = {(byte) 0xe2, 'O', 's', 'l', 'o', 0, (byte) 0xff, (byte) 0xc3};
        assertTrue(finds("oslo", binary));
        assertTrue(finds("0x00ff", binary));
        assertTrue(finds("0x6F 00 ff", binary));
        assertFalse(finds("0xff00", binary));
        assertTrue(finds("-2", new byte[] {-1, -1, -1, -2}));
        byte[] large = ByteBuffer.allocate(8).putLong((1L << 53) + 1).array();
        assertTrue(finds("9007199254740993", large));
        assertFalse(finds("9007199254740992", large));
        assertFalse(finds("9999999999999999999", large));
    }

    @Test
    void onlyTheChosenPartIsSearched() {
        var headers = List.of(Header.of("none", null), Header.of("h", "x".getBytes(UTF_8)));
        var record = new Record(0, 0, UTF_8.encode("kx"), UTF_8.encode("vx"), headers);
        for (String part : List.of("key", "value", "headers")) {
            assertEquals(part, new RecordSearch("x", part).findIn(record, NONE));
        }
        assertEquals("headers", new RecordSearch("none", "all").findIn(record, NONE));
        assertNull(new RecordSearch("k", "value").findIn(record, NONE));
        assertThrows(IllegalArgumentException.class, () -> new RecordSearch("x", "elsewhere"));
        assertThrows(
                IllegalArgumentException.class,
                () -> new RecordSearch("x".repeat(RecordSearch.MAX_CHARACTERS + 1), "all"));
    }
}
