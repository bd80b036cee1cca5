package io.barnabas.compat.project;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

import io.barnabas.compat.releases.Build;
import io.barnabas.harness.TestProcesses;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** All that the build makes has one number, and the files of earlier releases are still where they were. */
class VersionIT {
    private static final String OLD = "barnabas-0.1.0-SNAPSHOT";

    private static String version;

    @BeforeAll
    static void read() throws IOException {
        version = values("pom.xml", "(?m)^  <version>(.*)</version>").get(0);
    }

    private static List<String> values(String file, String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(Build.SOURCES.resolve(file)))
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    private static List<String> entries(String archive, String top) throws IOException {
        var names = TestProcesses.succeed(
                        "tar", "-tzf", Build.SOURCES.resolve(archive).toString())
                .lines()
                .toList();
        assertTrue(names.stream().allMatch(name -> name.startsWith(top + "/")), names::toString);
        return names.stream().map(name -> name.substring(top.length())).toList();
    }

    @Test
    void theChartTheCommandAndTheManualHaveTheNumber() throws IOException {
        assertEquals(List.of(version, version), values("config/helm/Chart.yaml", "(?m)^(?:appV|v)ersion: (.*)"));
        assertEquals(List.of(version), values("docs/reference/junit.md", "<version>(.*)</version>"));
        assertEquals(List.of(version), values("docs/reference/junit.md", "barnabas-junit:([^\"]*)"));
        assertEquals(List.of(version), values("docs/guides/test.md", "barnabas-junit:([^`]*)"));
        var barnabas = Build.in(Build.SOURCES).distribution().resolve("bin/barnabas");
        var printed = TestProcesses.succeed(barnabas.toString(), "version");
        assertTrue(printed.startsWith("Barnabas " + version + ","), printed);
    }

    @Test
    void theArchiveAndAllOurJarsHaveTheNumber() throws IOException {
        var ours = entries("target/barnabas-" + version + ".tgz", "barnabas-" + version).stream()
                .filter(name -> name.matches("/libs/(broker|storage|raft-metadata|wire-protocol)-.*"))
                .toList();
        assertEquals(6, ours.size(), ours::toString);
        assertTrue(ours.stream().allMatch(jar -> jar.endsWith("-" + version + ".jar")), ours::toString);
    }

    /** A tree that was built before an update of a library must not run both versions. */
    @Test
    void theUnpackedDistributionHasOnlyTheJarsOfTheArchive() throws IOException {
        var packed = entries("target/barnabas-" + version + ".tgz", "barnabas-" + version);
        var home = Build.in(Build.SOURCES).distribution();
        try (var files = Files.walk(home.resolve("libs"))) {
            var others = files.map(file -> "/" + home.relativize(file))
                    .filter(name -> name.endsWith(".jar") && !packed.contains(name));
            assertEquals(List.of(), others.toList());
        }
    }

    @Test
    void scriptsFindTheFilesOfEarlierReleasesByNameAndByPattern() throws IOException {
        assertEquals(
                entries("target/barnabas-" + version + ".tgz", "barnabas-" + version),
                entries("broker/target/" + OLD + ".tgz", OLD));
        var target = Build.SOURCES.resolve("broker/target");
        try (var files = Files.list(target)) {
            var found = files.map(Path::getFileName).map(Path::toString).filter(name -> name.startsWith("barnabas-"));
            assertEquals(List.of(OLD, OLD + ".tgz"), found.sorted().toList());
        }
        assertTrue(Files.isExecutable(target.resolve(OLD + "/" + OLD + "/bin/barnabas")));
        var junit = Build.SOURCES.resolve("broker/junit/target");
        for (var earlier : List.of("0.1.0-SNAPSHOT", "0.4.0-SNAPSHOT", "0.5.0-SNAPSHOT", "0.6.0-SNAPSHOT")) {
            assertEquals(
                    -1,
                    Files.mismatch(
                            junit.resolve("barnabas-junit-" + version + ".jar"),
                            junit.resolve("barnabas-junit-" + earlier + ".jar")));
        }
    }
}
