package io.barnabas.compat.project;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.barnabas.broker.testing.ManualLinks;
import io.barnabas.compat.cluster.KafkaAnswers;
import io.barnabas.compat.releases.Build;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Every test runs somewhere. This reads the sources; at the end of a CI run, {@code .ci/test-report} reads the reports. */
@Tag("lint")
class TestStagesTest {
    private static final Pattern TEST = Pattern.compile("(?m)^ +@(Test|TestFactory|ParameterizedTest|RepeatedTest)\\b");
    private static final Pattern TAG = Pattern.compile("(?m)^ *@Tag\\(\"?([^\")]*)");

    private static final List<Source> SOURCES = new ArrayList<>();

    private record Source(String module, String name, String text) {
        boolean hasTests() {
            return TEST.matcher(text).find() && !text.contains("\nabstract class ");
        }

        List<String> tags() {
            return TAG.matcher(text).results().map(tag -> tag.group(1)).toList();
        }
    }

    @BeforeAll
    static void read() throws IOException {
        for (var file : ManualLinks.files(Build.SOURCES)) {
            var parts = Build.SOURCES.relativize(file).toString().split("/src/test/java/", -1);
            // The projects in src/it have their own builds, in .ci/junit-projects.
            if (parts.length == 2 && parts[1].endsWith(".java") && !parts[0].contains("/src/it/")) {
                var name = file.getFileName().toString().replace(".java", "");
                SOURCES.add(new Source(parts[0], name, Files.readString(file)));
            }
        }
        assertTrue(SOURCES.stream().filter(Source::hasTests).count() > 500, SOURCES.size() + " sources were found");
    }

    private static Set<String> names(Predicate<Source> condition) {
        return SOURCES.stream().filter(condition).map(Source::name).collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void mavenFindsEveryTestClass() throws IOException {
        var pom = Files.readString(Build.SOURCES.resolve("pom.xml"));
        assertEquals(
                Set.of(),
                names(source -> source.hasTests() && !source.name.matches(".*(Test|Simulation|IT)")),
                "The name of a test class ends with Test, Simulation or IT");
        assertEquals(Set.of(), names(source -> !pom.contains("<module>" + source.module + "</module>")));
    }

    @Test
    void noTestIsDisabledOrHasAnUnknownTag() {
        assertEquals(Set.of(), names(source -> Pattern.compile("(?m)^ *@Disabled\\b")
                .matcher(source.text)
                .find()));
        assertEquals(Set.of(), names(source -> !source.tags().stream()
                .allMatch(tag -> tag.matches("slow|long|lint|benchmark|suite-[a-z-]+"))));
    }

    @Test
    void exactlyTheClassesWithLongTestsHaveOneSuite() {
        var suite = Pattern.compile("(?m)^@Tag\\(\"suite-[a-z-]+\"\\)$");
        assertEquals(
                Set.of(),
                names(source -> suite.matcher(source.text).results().count()
                        != (source.tags().contains("long") ? 1 : 0)),
                "A class with long tests needs one tag suite-NAME, and other classes have none. See .ci/full --list");
    }

    @Test
    void noSeedComesFromTheClock() {
        var clock = Pattern.compile(
                "(?i)(seed = |\"seed\", |SeedRange\\.of\\(|Random\\()System\\.(nanoTime|currentTime)|new \\w*Random\\(\\)");
        assertEquals(
                Set.of(),
                names(source -> source.hasTests() && clock.matcher(source.text).find()),
                "Use RandomDraw or NewSeeds");
    }

    @Test
    void everyBenchmarkIsInBench() throws IOException {
        var bench = Files.readString(Build.SOURCES.resolve("bin/bench"));
        assertEquals(Set.of(), names(source -> source.tags().contains("benchmark") && !bench.contains(source.name)));
    }

    /** {@code .ci/full} finds the classes whose answers it checks by these folders. */
    @Test
    void allRecordedAnswersBelongToAClass() throws IOException {
        var version = KafkaAnswers.FOLDER.resolve(System.getProperty("kafka.version"));
        try (var folders = Files.list(version)) {
            var recorded = folders.map(Path::getFileName).map(Path::toString);
            assertEquals(
                    recorded.collect(Collectors.toCollection(TreeSet::new)),
                    names(source -> source.text.contains("KafkaAnswers" + ".of(")));
        }
    }

    @Test
    void onlyTheHarnessStartsProcesses() {
        var direct = Pattern.compile(
                "(?s)new ProcessBuilder\\([^;]*\\)\\s*\\.start\\(\\)|\\b(builder|command)\\.start\\(\\)");
        assertEquals(
                Set.of(),
                names(source -> source.text.contains("import io.barnabas.harness.TestProcesses;")
                        ? direct.matcher(source.text).find()
                        : source.text.contains("new " + "ProcessBuilder(") && !source.module.endsWith("harness")),
                "Use TestProcesses");
    }
}
