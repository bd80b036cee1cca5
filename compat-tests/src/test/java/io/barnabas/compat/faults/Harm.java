package io.barnabas.compat.faults;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;

/** What a bad disk or a hasty operator does to a file. */
enum Harm {
    CHANGED_BYTE,
    ZEROED_BLOCK,
    CUT_SHORT,
    MISSING;

    private static final int BLOCK_BYTES = 512;

    /** Hits the middle of the file, in place, so that a process that has it open is affected too. */
    void hit(Path path) throws IOException {
        try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            long middle = file.length() / 2;
            switch (this) {
                case CHANGED_BYTE -> {
                    file.seek(middle);
                    int before = file.read();
                    file.seek(middle);
                    file.write(before ^ 1);
                }
                case ZEROED_BLOCK -> {
                    long start = middle / BLOCK_BYTES * BLOCK_BYTES;
                    file.seek(start);
                    file.write(new byte[(int) Math.min(BLOCK_BYTES, file.length() - start)]);
                }
                case CUT_SHORT -> file.setLength(middle);
                case MISSING -> Files.delete(path);
            }
        }
    }
}
