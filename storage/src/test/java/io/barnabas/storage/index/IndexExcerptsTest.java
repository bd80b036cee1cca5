package io.barnabas.storage.index;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

import io.barnabas.storage.file.OpenFiles;
import io.barnabas.storage.file.RealDisk;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

class IndexExcerptsTest {
    private static ByteBuffer entries(int... keys) {
        var buffer = ByteBuffer.allocate(8 * keys.length);
        for (int key : keys) {
            buffer.putInt(key).putInt(100 * key);
        }
        return buffer;
    }

    @Test
    void onlyKeysBetweenTwoKnownEntriesHaveAnAnswer() {
        var excerpts = new IndexExcerpts();
        excerpts.add(entries(5, 10, 20, 30, 40), 8, 30);
        assertEquals(IndexExcerpts.UNKNOWN, excerpts.floor(9));
        assertEquals(1_000, excerpts.floor(10));
        assertEquals(1_000, excerpts.floor(19));
        assertEquals(2_000, excerpts.floor(29));
        assertEquals(IndexExcerpts.UNKNOWN, excerpts.floor(30));
    }

    @Test
    void anExcerptEndsAtDamage() {
        var excerpts = new IndexExcerpts();
        excerpts.add(entries(10, 20, 7, 40), 0, 40);
        assertEquals(1_000, excerpts.floor(15));
        assertEquals(IndexExcerpts.UNKNOWN, excerpts.floor(25));
    }

    @Test
    void anIndexForgetsWhatWasTruncated(@TempDir Path directory) throws IOException {
        var file = new OpenFiles(new RealDisk(), 1).file(directory.resolve("index"));
        var index = new OffsetIndex(file, 0, 0);
        for (int bytes : new int[] {100, 70}) {
            for (int i = 1; i <= 2_000; i++) {
                index.append(2L * i, bytes * i);
            }
            for (int offset = 4_000; offset >= 0; offset -= 37) {
                assertEquals(offset / 2 * bytes, index.positionBefore(offset));
                assertEquals(Math.min(2_000, (offset + 9) / 2) * bytes, index.positionBefore(offset + 9L));
            }
            index.truncateTo(1);
            assertEquals(0, index.positionBefore(50));
        }
        file.discard();
    }
}
