package io.barnabas.harness.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/**
 * A Java file of a module, which may have been removed.
 *
 * @param name its path below the folder of the sources, without {@code .java}
 */
record JavaSource(SourceFolder folder, Path name) {
    String simpleName() {
        return name.getFileName().toString();
    }

    boolean isInPackageOf(JavaSource other) {
        return Objects.equals(name.getParent(), other.name.getParent());
    }

    /** The word before its simple name in its qualified name. */
    String lastWordOfPackage() {
        return name.getParent() == null ? "" : name.getParent().getFileName().toString();
    }

    Path file() {
        return folder.sources().resolve(name + ".java");
    }

    boolean exists() {
        return Files.exists(file());
    }

    String text() throws IOException {
        return exists() ? Files.readString(file(), ISO_8859_1) : "";
    }

    /** A removal counts as newer than all classes. */
    Instant edited() throws IOException {
        return exists() ? PartialBuild.timeOf(file()) : Instant.MAX;
    }
}
