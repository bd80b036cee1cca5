package io.barnabas.compat.releases;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.metadata.image.BarnabasVersion;
import io.barnabas.metadata.image.PreviousRelease;
import io.barnabas.storage.file.OwnFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What today's sources store and those of the newest release do not must be declared, with what that release does with it. */
class NewSinceReleaseIT {
    private static final String PAGE = "docs/internals/releases.md";
    private static final String FORMATS = "wire-protocol/generator/src/main/resources/barnabas/";

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            broker/src/main/resources/io/barnabas/broker/config/configs.tsv;        (?m)^[a-z-]+\\t([^\\t]+)\\t
            wire-protocol/src/main/java/io/barnabas/protocol/tier/StoreLayout.java; "([a-z-]+/?)"
            """)
    void newKeysAndObjectsAreDeclared(String file, String name) throws Exception {
        var released = found(name, git("show", Released.newest() + ":" + file));
        assertFalse(released.isEmpty());
        var undeclared = found(name, Files.readString(Build.SOURCES.resolve(file)));
        undeclared.removeAll(released);
        assertDeclared(undeclared);
    }

    @Test
    void newFilesAreDeclaredAndDescribed() throws Exception {
        var name = "`((?:barnabas|damaged)-[^`]+)`";
        var files = Stream.of(OwnFile.values()).map(OwnFile::fileName).collect(Collectors.toCollection(TreeSet::new));
        assertEquals(files, found(name, Files.readString(Build.SOURCES.resolve("storage/README.md"))));

        var release = Released.newest() + ":";
        var released = found(name, git("show", release + "storage/README.md", release + "broker/README.md"));
        files.removeIf(file -> released.stream().anyMatch(old -> old.matches(file.replace("*", ".+"))));
        assertDeclared(files);
    }

    @Test
    void changedFormatsOfMetadataAndUploadsAreDeclared() throws Exception {
        var changed = git("diff", "--name-only", Released.newest().toString(), FORMATS + "metadata", FORMATS + "tier");
        assertDeclared(found("(\\w+)\\.json", changed));
    }

    @Test
    void thePreviousReleaseIsTheNewest() throws Exception {
        var release = Released.newest() + ":";
        assertTrue(git("show", release + "pom.xml").contains("<version>" + PreviousRelease.NAME));
        var levels =
                git("show", release + "raft-metadata/src/main/java/io/barnabas/metadata/image/BarnabasVersion.java");
        assertEquals(
                Set.of(Integer.toString(PreviousRelease.highestLevel(BarnabasVersion.FEATURE))),
                found("short HIGHEST = (\\d+)", levels));
    }

    /** A name in the first column of a table may end with a star. */
    private static void assertDeclared(Set<String> names) throws IOException {
        var firstColumns = found("(?m)^\\| ([^|]+) \\|", Files.readString(Build.SOURCES.resolve(PAGE)));
        for (var declared : found("`([^`]+)`", String.join(" ", firstColumns))) {
            names.removeIf(name -> declared.endsWith("*")
                    ? name.startsWith(declared.substring(0, declared.length() - 1))
                    : name.equals(declared));
        }
        assertEquals(Set.of(), names, "Say in " + PAGE + " what the previous release does with these");
    }

    private static Set<String> found(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String git(String... arguments) throws IOException, InterruptedException {
        var command = Stream.concat(Stream.of("git"), Stream.of(arguments)).toList();
        var outcome = Build.run(Build.SOURCES, Map.of(), command);
        Build.check(outcome, command + " failed.");
        return outcome.out();
    }
}
