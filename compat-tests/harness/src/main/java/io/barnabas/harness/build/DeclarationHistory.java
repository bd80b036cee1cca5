package io.barnabas.harness.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Remembers since when each source has its {@link Declarations}, so that an edit of a body leaves its users alone. */
final class DeclarationHistory {
    /** {@code bin/test} touches it when its build has ended. */
    static final String END_OF_BUILD = "target/partial-build/ended";

    private static final String FILE = "target/partial-build/declarations.tsv";

    private record Version(Instant edited, String digest, Instant declaredSince) {}

    private final Path file;
    private final Instant endOfBuild;
    private final Declarations declarations = new Declarations();
    private final Map<Path, Version> earlier = new HashMap<>();
    private final StringBuilder current = new StringBuilder();

    DeclarationHistory(Path root) throws IOException {
        file = root.resolve(FILE);
        var end = root.resolve(END_OF_BUILD);
        endOfBuild = Files.exists(end) ? PartialBuild.timeOf(end) : Instant.MIN;
        for (var line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
            var fields = line.split("\t", 4);
            earlier.put(Path.of(fields[3]), new Version(Instant.parse(fields[0]), fields[1], Instant.parse(fields[2])));
        }
    }

    /** The time before which the classes that depend on a source are stale. */
    Instant lastChange(JavaSource source, List<Path> classFiles) throws IOException {
        var edited = source.edited();
        if (!source.exists()) {
            return edited;
        }
        var version = earlier.get(source.file());
        if (version == null || !version.edited.equals(edited)) {
            var digest = declarations.digestOf(source.file());
            boolean isSame = version != null && version.digest.equals(digest) && !isFromAnotherBuild(classFiles);
            version = new Version(edited, digest, isSame ? version.declaredSince : edited);
        }
        current.append(edited + "\t" + version.digest + "\t" + version.declaredSince + "\t" + source.file() + "\n");
        return version.declaredSince;
    }

    /** That build may have compiled the users with declarations that the source had only in between. */
    private boolean isFromAnotherBuild(List<Path> classFiles) throws IOException {
        for (var classFile : classFiles) {
            if (PartialBuild.timeOf(classFile).isAfter(endOfBuild)) {
                return true;
            }
        }
        return false;
    }

    void save() throws IOException {
        var next = Files.createTempFile(Files.createDirectories(file.getParent()), "declarations", ".tmp");
        Files.move(Files.writeString(next, current), file, StandardCopyOption.ATOMIC_MOVE);
    }
}
