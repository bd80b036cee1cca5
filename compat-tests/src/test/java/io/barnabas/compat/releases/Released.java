package io.barnabas.compat.releases;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.FolderLock;
import io.barnabas.harness.RandomDraw;

/**
 * The releases of Barnabas, oldest first. A release is built from the git history when a test first needs it, and kept in
 * {@code target/releases} or in {@code -Dreleases.dir}.
 */
enum Released {
    FIRST("f3ac3d9"),
    SECOND("9ded2140"),
    THIRD("07406bf3"),
    FOURTH("29089afc"),
    FIFTH("b0bec20ab"),
    SIXTH("a2d76e450");

    private static final Path KEPT =
            Path.of(System.getProperty("releases.dir", "target/releases")).toAbsolutePath();

    private final String commit;

    Released(String commit) {
        this.commit = commit;
    }

    static Released newest() {
        return values()[values().length - 1];
    }

    /** All releases, or the one whose commit is {@code -Dreleases.only}. */
    static Stream<Released> selected() {
        var only = System.getProperty("releases.only");
        return Stream.of(values()).filter(release -> only == null || release.commit.equals(only));
    }

    /** For tests that run no code of today's product, and so need not take longer with each release. */
    static Stream<Released> newestAndOneOlder() {
        var older = RandomDraw.sample(
                selected().filter(release -> release != newest()).toList(), 1);
        return selected().filter(release -> release == newest() || older.contains(release));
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

    /** Whether it has tiered storage and backups, and what came with them: actions of the web UI, and stray logs. */
    boolean hasTiering() {
        return compareTo(FOURTH) >= 0;
    }

    /** Whether it has the schema registry, and what came with it: kept backups, fault rules, profiles and the doctor. */
    boolean hasRegistry() {
        return compareTo(FIFTH) >= 0;
    }

    /** Whether it repairs damaged logs, and has what came with that: muted findings, and lists of clients and quotas. */
    boolean hasRepairs() {
        return compareTo(SIXTH) >= 0;
    }

    void installOn(ChildBroker node) throws IOException, InterruptedException {
        build().installOn(node);
    }

    @SuppressWarnings("try") // The lock only has to be held.
    synchronized Build build() throws IOException, InterruptedException {
        var kept = KEPT.resolve(commit);
        try (var lock = FolderLock.take(KEPT)) {
            if (!Files.isDirectory(kept)) {
                var command = List.of(
                        Build.SOURCES.resolve("compat-tests/build-release").toString(), commit, KEPT.toString());
                Build.check(Build.run(KEPT, Map.of(), command), "Release " + this + " could not be built.");
            }
        }
        return new Build(kept.resolve("distribution"), kept.resolve("junit-classes"));
    }

    @Override
    public String toString() {
        return commit;
    }
}
