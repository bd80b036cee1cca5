package io.barnabas.harness.bugs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Creates a file when a method with a deliberate bug first runs. A test that never runs it cannot find the bug. */
public final class PatchedMethod {
    static final String FILE_PROPERTY = "patched.method.file";

    static {
        var file = System.getProperty(FILE_PROPERTY);
        try {
            if (file != null) {
                Files.writeString(Path.of(file), "");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private PatchedMethod() {}

    /** Only initializes this class, so that later calls cost nothing. */
    public static void runs() {}
}
