package io.barnabas.compat.releases;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.barnabas.compat.programs.InThisJvm;
import io.barnabas.compat.releases.ReleasedScript.Runner;
import io.barnabas.harness.PseudoTerminal;
import io.barnabas.storage.testing.RoomyFolder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The {@link ReleasedScript} of each release gets the exit codes, the JSON and the stored bytes that it got from that
 * release. The answers are taken from the running release, with {@code -Dreleases.write=true}.
 */
@Timeout(value = 1_800, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("suite-releases")
class ReleasedScriptsIT {
    /** The content of a record may not get further fields, as the JSON of a command may. */
    private static final Set<String> CONTENT = Set.of("key", "value");

    @TempDir(factory = RoomyFolder.class)
    private Path folder;

    /** Those with schemas. */
    static Stream<Released> releases() {
        return Released.selected().filter(Released::hasTiering);
    }

    @Test
    @Tag("slow")
    void eachScriptGetsTheAnswersOfItsRelease() throws Exception {
        checkAll(PseudoTerminal.isPossible() ? Runner.TODAY_AT_A_TERMINAL : Runner.TODAY);
    }

    @Test
    @Tag("long")
    void eachScriptGetsThemWithoutATerminalToo() throws Exception {
        checkAll(Runner.TODAY);
    }

    /** The scripts run side by side, because each spends its time on starting JVMs. */
    private void checkAll(Runner runner) throws Exception {
        InThisJvm.quiet();
        var threads = Executors.newCachedThreadPool();
        try {
            var checks = releases()
                    .<Callable<Released>>map(release -> () -> check(release, runner))
                    .toList();
            for (var outcome : threads.invokeAll(checks)) {
                outcome.get();
            }
        } finally {
            threads.shutdown();
        }
    }

    private Released check(Released release, Runner runner) throws Exception {
        var recorded = Files.readAllLines(answers(release));
        var today = new ReleasedScript(release).run(runner, folder.resolve(release.name()));
        for (int i = 0; i < Math.min(recorded.size(), today.size()); i++) {
            var then = ReleasedScript.JSON.readTree(recorded.get(i));
            if (ReleasedScript.asksForJson(then.path("line").asText())) {
                dropNewFields(then, today.get(i));
            }
            if (release == Released.FIFTH) {
                correctProtobufTexts(then);
            }
            assertEquals(then.toString(), today.get(i).toString(), release::toString);
        }
        assertEquals(recorded.size(), today.size(), "The number of lines and stored records");
        return release;
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("releases")
    void answersAreThoseOfTheReleases(Released release) throws Exception {
        InThisJvm.quiet();
        var script = new ReleasedScript(release);
        var guides = guides(release);
        script.linesOfGuides().forEach(line -> assertTrue(guides.contains(line), "No guide has the line " + line));
        var answers = script.run(Runner.RELEASE, folder).stream()
                .map(JsonNode::toString)
                .toList();
        if (Boolean.getBoolean("releases.write")) {
            Files.write(answers(release), answers);
        }
        assertEquals(Files.readAllLines(answers(release)), answers);
    }

    /** Release 0.5.0 spelled a new Protobuf text unlike Confluent's registry, which would not have found it again. */
    private static void correctProtobufTexts(JsonNode answer) {
        for (var parent : answer.findParents("schemaType")) {
            if (parent.path("schemaType").asText().equals("PROTOBUF") && parent instanceof ObjectNode version) {
                var text = version.path("schema").asText();
                version.put("schema", text.replace(" .google.", " google.").replace("}\n\nmessage", "}\nmessage"));
            }
        }
    }

    private static void dropNewFields(JsonNode then, JsonNode today) {
        if (then.isObject() && today instanceof ObjectNode object) {
            var names = then.properties().stream().map(Map.Entry::getKey).toList();
            object.retain(names);
            names.stream()
                    .filter(name -> !CONTENT.contains(name))
                    .forEach(name -> dropNewFields(then.path(name), object.path(name)));
        } else if (then.isArray()) {
            for (int i = 0; i < then.size(); i++) {
                dropNewFields(then.path(i), today.path(i));
            }
        }
    }

    private static String guides(Released release) throws IOException, InterruptedException {
        var found = Build.run(
                Build.SOURCES,
                Map.of(),
                List.of("git", "grep", "-h", "barnabas ", release.toString(), "--", "README.md", "docs"));
        Build.check(found, "The guides of " + release + " cannot be read.");
        return found.out();
    }

    private static Path answers(Released release) {
        return ReleasedScript.FOLDER.resolve(release + ".answers.jsonl");
    }
}
