package io.barnabas.protocol;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class NativeLibrariesTest {
    @Test
    void theFirstCauseIsReportedWithoutPaths() {
        var first = new UnsatisfiedLinkError(
                "/tmp/lib.so: /tmp/lib.so: failed to map segment from shared object\nno lib in java.library.path: /lib");
        assertEquals(
                "The native library for zstd cannot be loaded (failed to map segment from shared object). If "
                        + System.getProperty("java.io.tmpdir")
                        + " is mounted noexec, set JAVA_TOOL_OPTIONS=-Djava.io.tmpdir=DIR to another directory",
                NativeLibraries.whyMissing("zstd", new ExceptionInInitializerError(first)));
    }
}
