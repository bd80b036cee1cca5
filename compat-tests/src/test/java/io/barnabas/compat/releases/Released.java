package io.barnabas.compat.releases;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.FolderLock;
import io.barnabas.compat.programs.Outcome;

/**
 * The releases of Barnabas, oldest first. A release is built from the git history when a test first needs it, and kept in
 * {@code target/releases} or in {@code -Dreleases.dir}.
 */
enum Released {
    FIRST("f3ac3d9", "f3ac3d9a5dc6a152f18f8791416048cd605e9401"),
    SECOND("9ded2140", "9ded21407a457e4ffbff7a37af77d6f061247f8e"),
    THIRD("07406bf3", "07406bf383a00c7018b21950bcd32e428fddb6f9");

    private static final Path KEPT =
            Path.of(System.getProperty("releases.dir", "target/releases")).toAbsolutePath();

    private final String label;
    private final String commit;

    Released(String label, String commit) {
        this.label = label;
        this.commit = commit;
    }

    static Released newest() {
        return values()[values().length - 1];
    }

    boolean hasClusters() {
        return this != FIRST;
    }

    boolean hasTransactions() {
        return this != FIRST;
    }

    /** Whether it has what {@link ReleasedStates} creates: security, share and streams groups, migration and balance. */
    boolean hasReleasedStates() {
        return compareTo(THIRD) >= 0;
    }

    void installOn(ChildBroker node) throws IOException, InterruptedException {
        build().installOn(node);
    }

    @SuppressWarnings("try") // The lock only has to be held.
    synchronized Build build() throws IOException, InterruptedException {
        var kept = KEPT.resolve(label);
        try (var lock = FolderLock.take(KEPT)) {
            if (!Files.isDirectory(kept)) {
                buildInto(kept);
            }
        }
        return new Build(kept.resolve("distribution"), kept.resolve("junit-classes"));
    }

    private void buildInto(Path kept) throws IOException, InterruptedException {
        var work = Files.createTempDirectory(Files.createDirectories(KEPT), "building-");
        try {
            var built = compile(checkOut(work));
            var result = Files.createDirectory(work.resolve("result"));
            Files.move(built.distribution(), result.resolve("distribution"));
            if (Files.isDirectory(built.junitClasses())) {
                Files.move(built.junitClasses(), result.resolve("junit-classes"));
            }
            // Last, so that a build that was interrupted is never taken for a release.
            Files.move(result, kept);
        } finally {
            // Tests that search the source tree must not find old sources in it.
            try (var files = Files.walk(work)) {
                for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private Path checkOut(Path work) throws IOException, InterruptedException {
        var archive = work.resolve("sources.tar").toString();
        var needsHistory =
                "This test builds release " + this + " from the git history, and needs git and commit " + commit
                        + ". Run it in a clone with the whole history; \"git fetch --unshallow\" completes a shallow one.";
        Outcome archived;
        try {
            archived = Build.run(Build.SOURCES, Map.of(), List.of("git", "archive", "-o", archive, commit));
        } catch (IOException e) {
            throw new IllegalStateException(needsHistory, e);
        }
        Build.check(archived, needsHistory);
        var sources = Files.createDirectory(work.resolve("sources"));
        Build.check(
                Build.run(sources, Map.of(), List.of("tar", "-xf", archive)), "Release " + this + " was not unpacked.");
        return sources;
    }

    private Build compile(Path sources) throws IOException, InterruptedException {
        var modules = Stream.of("broker", "broker/tools", "broker/junit")
                .filter(module -> Files.isDirectory(sources.resolve(module)))
                .collect(Collectors.joining(","));
        var maven = List.of(
                sources.resolve("mvnw").toString(),
                "-B",
                "-q",
                "-Dmaven.test.skip",
                "-Dspotless.check.skip",
                "-pl",
                modules,
                "-am",
                "package");
        var options = System.getenv().getOrDefault("MAVEN_OPTS", "") + " -XX:TieredStopAtLevel=1";
        Build.check(
                Build.run(sources, Map.of("MAVEN_OPTS", options), maven), "Release " + this + " could not be built.");
        return Build.in(sources);
    }

    @Override
    public String toString() {
        return label;
    }
}
