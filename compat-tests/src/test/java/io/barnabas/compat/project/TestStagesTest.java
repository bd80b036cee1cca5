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
import java.util.stream.IntStream;

import io.barnabas.broker.testing.ManualLinks;
import io.barnabas.compat.cluster.KafkaAnswers;
import io.barnabas.compat.releases.Build;
import io.barnabas.harness.RotationShare;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Every test runs somewhere. This reads the sources; at the end of a CI run, {@code .ci/test-report} reads the reports. */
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

    private static Set<String> inRotation(boolean ofAnswers) {
        return RotationShare.table().keySet().stream()
                .filter(entry -> entry.startsWith(KafkaAnswers.IN_ROTATION) == ofAnswers)
                .map(entry -> entry.replace(KafkaAnswers.IN_ROTATION, ""))
                .collect(Collectors.toCollection(TreeSet::new));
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
        assertEquals(
                Set.of(), names(source -> !Set.of("slow", "long", "benchmark").containsAll(source.tags())));
    }

    @Test
    void theRotationHasExactlyTheClassesWithLongTests() {
        assertEquals(names(source -> source.tags().contains("long")), inRotation(false), "see rotation.txt");
    }

    @Test
    void everyBenchmarkIsInBench() throws IOException {
        var bench = Files.readString(Build.SOURCES.resolve("bin/bench"));
        assertEquals(Set.of(), names(source -> source.tags().contains("benchmark") && !bench.contains(source.name)));
    }

    @Test
    void allRecordedAnswersAreCheckedInTurn() throws IOException {
        var version = KafkaAnswers.FOLDER.resolve(System.getProperty("kafka.version"));
        try (var folders = Files.list(version)) {
            var recorded = folders.map(Path::getFileName).map(Path::toString);
            assertEquals(recorded.collect(Collectors.toCollection(TreeSet::new)), inRotation(true), "see rotation.txt");
        }
        var parts = inRotation(true).stream().map(name -> RotationShare.table().get(KafkaAnswers.IN_ROTATION + name));
        assertEquals(
                IntStream.rangeClosed(1, RotationShare.PARTS).boxed().collect(Collectors.toSet()),
                parts.collect(Collectors.toSet()),
                "Each part asks Kafka for something");
    }

    /** A long class whose answers are checked in another part than its own would never be checked. */
    @Test
    void aLongClassChecksItsAnswersInItsOwnPart() {
        var table = RotationShare.table();
        assertEquals(
                Set.of(),
                names(source -> source.text.contains("\n@Tag(\"long\")")
                        && table.containsKey(KafkaAnswers.IN_ROTATION + source.name)
                        && !table.get(KafkaAnswers.IN_ROTATION + source.name).equals(table.get(source.name))));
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
