package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;

/** What a bad disk or a person does to a file. */
enum FileFault {
    CHANGED_BYTE,
    ZEROED_BLOCK,
    CUT_SHORT,
    MISSING;

    private static final int BLOCK_BYTES = 32;

    /** An empty file is deleted, because nothing else can happen to it. */
    void hit(Path file, RandomGenerator random) throws IOException {
        var bytes = Files.readAllBytes(file);
        if (this == MISSING || bytes.length == 0) {
            Files.delete(file);
            return;
        }
        int at = random.nextInt(bytes.length);
        switch (this) {
            case CHANGED_BYTE -> bytes[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
            case ZEROED_BLOCK -> Arrays.fill(bytes, at, Math.min(bytes.length, at + BLOCK_BYTES), (byte) 0);
            default -> bytes = Arrays.copyOf(bytes, at);
        }
        Files.write(file, bytes);
    }

    /** Changes the last byte of a file. */
    static void flipEnd(Path file) throws IOException {
        var bytes = Files.readAllBytes(file);
        bytes[bytes.length - 1] ^= 1;
        Files.write(file, bytes);
    }

    static void deleteTree(Path root) throws IOException {
        try (var all = Files.walk(root)) {
            for (var path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    /** The files in a folder and below it, sorted by path. */
    static List<Path> filesIn(Path root) throws IOException {
        try (var all = Files.walk(root)) {
            return all.filter(Files::isRegularFile).sorted().toList();
        }
    }
}
