package io.barnabas.harness.bugs;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A module with tests, as {@code .ci/build} has left it. */
record TestModule(Path folder) {
    String classPath() throws IOException {
        var target = folder.resolve("target");
        return String.join(
                File.pathSeparator,
                target.resolve("test-classes").toString(),
                target.resolve("classes").toString(),
                Files.readString(target.resolve("class-path.txt")).strip());
    }
}
