package io.barnabas.compat.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import io.barnabas.harness.TestProcesses;

/**
 * Lets the disks of one process hang.
 *
 * @param home gets the files of this switch
 */
record DiskSwitch(Path home) {
    private static final String SOURCE = "src/test/resources/faults/hanging-disk.c";

    /** Returns the environment of the process. Its disks are the files whose real paths begin with the prefix. */
    Map<String, String> install(String prefix) throws IOException {
        var library = home.resolve("hanging.so").toString();
        TestProcesses.succeed("gcc", "-O2", "-shared", "-fPIC", "-o", library, SOURCE);
        return Map.of(
                "LD_PRELOAD",
                library,
                "HANGING_PATHS",
                prefix,
                "HANGING_SYNCS",
                syncs().toString(),
                "HANGING_WRITES",
                writes().toString());
    }

    void hang(boolean writesToo) throws IOException {
        Files.createFile(syncs());
        if (writesToo) {
            Files.createFile(writes());
        }
    }

    void free() throws IOException {
        Files.deleteIfExists(syncs());
        Files.deleteIfExists(writes());
    }

    private Path syncs() {
        return home.resolve("syncs-hang");
    }

    private Path writes() {
        return home.resolve("writes-hang");
    }
}
