package io.barnabas.harness.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PartialBuildTest {
    private static final FileTime WRITTEN = FileTime.from(Instant.ofEpochSecond(100));
    private static final FileTime COMPILED = FileTime.from(Instant.ofEpochSecond(200));
    private static final FileTime EDITED = FileTime.from(Instant.ofEpochSecond(300));
    private static final String LIMITS = "storage/src/main/java/io/log/Limits.java";

    @TempDir
    Path root;

    private final Set<Path> classes = new TreeSet<>();

    @BeforeEach
    void buildProject() throws IOException {
        write("pom.xml", "<module>wire-protocol</module>\n<module>storage</module>\n<module>server</module>");
        for (var module : List.of("wire-protocol", "storage", "server")) {
            write(module + "/pom.xml", "");
        }
        write("wire-protocol/src/main/java/io/wire/Message.java", "package io.wire;");
        write("wire-protocol/generator/src/main/resources/Own.json", "");
        write("wire-protocol/target/classes/io/wire/GeneratedRequest.class", "");
        source(LIMITS, "package io.log; class Limits { static final int MOST = 1; }");
        source("storage/src/main/java/io/log/Log.java", "package io.log; /** See LogTest. */ class Log { Limits a; }");
        source("storage/src/test/java/io/log/LogTest.java", "package io.log; class LogTest { Log log; }");
        source(
                "server/src/main/java/io/server/Server.java",
                "package io.server; import io.log.*; class Server{Log a;}");
        source("server/src/main/java/io/server/Quota.java", "package io.server; class Quota { enum Limits {} }");
        classes.add(write("server/target/classes/io/server/Server$1.class", ""));
        try (var all = Files.walk(root)) {
            for (var path : all.toList()) {
                Files.setLastModifiedTime(path, path.toString().endsWith(".class") ? COMPILED : WRITTEN);
            }
        }
    }

    private Path write(String name, String text) throws IOException {
        var file = root.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    private void source(String name, String text) throws IOException {
        write(name, text);
        var compiled = name.replace("src/main/java", "target/classes").replace("src/test/java", "target/test-classes");
        classes.add(write(compiled.replace(".java", ".class"), ""));
    }

    private void edit(String name) throws IOException {
        Files.setLastModifiedTime(root.resolve(name), EDITED);
    }

    private void assertDeletes(String... names) throws IOException {
        new PartialBuild(root).deleteStaleClasses();
        var deleted = classes.stream()
                .filter(Files::notExists)
                .map(file -> file.getFileName().toString().replace(".class", ""));
        assertEquals(List.of(names), deleted.sorted().toList());
        assertTrue(Files.exists(root.resolve("wire-protocol/target/classes/io/wire/GeneratedRequest.class")));
    }

    private boolean isMarked(String module) {
        return Files.exists(root.resolve(module).resolve(PartialBuild.MARKER));
    }

    @Test
    void withoutAnEditNothingIsCompiled() throws IOException {
        assertDeletes();
        assertFalse(isMarked("storage") || isMarked("server"));
    }

    @Test
    void anEditedTestIsCompiledAlone() throws IOException {
        edit("storage/src/test/java/io/log/LogTest.java");
        assertDeletes("LogTest");
        assertTrue(isMarked("storage"));
        assertFalse(isMarked("server"));
    }

    @Test
    void anEditReachesAllThatDependOnItInAllModules() throws IOException {
        edit(LIMITS);
        assertDeletes("Limits", "Log", "LogTest", "Server", "Server$1");
    }

    private void rewriteLimitsAfterABuild(String before, String after) throws IOException {
        Files.setLastModifiedTime(write(LIMITS, "package io.log; " + before), WRITTEN);
        assertDeletes();
        Files.setLastModifiedTime(write(DeclarationHistory.END_OF_BUILD, ""), COMPILED);
        write(LIMITS, "package io.log; " + after);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "class Limits { int most() { return 2; } }",
                "/** A comment. */ class Limits { int most() { return 1; } }",
                "import java.util.List; class Limits { int most() { return n(List.of()); } private int n(List<?> a) {} }"
            })
    @Tag("slow")
    void anEditThatOtherClassesCannotSeeLeavesThemAlone(String text) throws IOException {
        rewriteLimitsAfterABuild("class Limits { int most() { return 1; } }", text);
        assertDeletes("Limits");
        assertDeletes("Limits");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            class Limits { static final int MOST = 1; } | class Limits { static final int MOST = 2; }
            class Limits { private static final int A = 1, B = A; } | class Limits { private static final int A = 2, B = A; }
            class Limits { void set(long a) {} } | class Limits { void set(long a) {} void set(int a) {} }
            class Limits { int get() {} } | class Limits { long get() {} }
            class Limits { void set(int[] a) {} } | class Limits { void set(int... a) {} }
            class Limits { void set() {} } | class Limits { void set() throws Exception {} }
            class Limits { void set() {} } | class Limits { static void set() {} }
            class Limits {} | class Limits { private Limits() {} }
            class Limits {} | class Limits extends Exception {}
            class Limits { class In { int a; } } | class Limits { class In {} int a; }
            enum Limits { A, B } | enum Limits { A }
            record Limits(int a, int b) {} | record Limits(int b, int a) {}
            sealed interface Limits permits A {} | sealed interface Limits permits B {}
            @Retention(SOURCE) @interface Limits {} | @Retention(RUNTIME) @interface Limits {}
            import a.Key; class Limits { Key key; } | import b.Key; class Limits { Key key; }
            """)
    @Tag("slow")
    void anEditOfADeclarationReachesAllThatDependOnIt(String before, String after) throws IOException {
        rewriteLimitsAfterABuild(before, after);
        assertDeletes("Limits", "Log", "LogTest", "Server", "Server$1");
    }

    @Test
    void aDeclarationMayHaveDifferedWhileAnotherBuildCompiledIt() throws IOException {
        rewriteLimitsAfterABuild("class Limits {}", "class Limits {}");
        for (var file : classes) {
            Files.setLastModifiedTime(file, EDITED);
        }
        assertDeletes("Limits", "Log", "LogTest", "Server", "Server$1");
    }

    @Test
    void aRemovedSourceLeavesNoClassAndNoUser() throws IOException {
        Files.delete(root.resolve(LIMITS));
        assertDeletes("Limits", "Log", "LogTest", "Server", "Server$1");
    }

    @Test
    void anEditThatAnotherBuildHasCompiledOnlyInItsModuleReachesTheOthers() throws IOException {
        edit(LIMITS);
        for (var file : classes) {
            if (file.startsWith(root.resolve("storage"))) {
                Files.setLastModifiedTime(file, EDITED);
            }
        }
        assertDeletes("Server", "Server$1");
    }

    @Test
    void aNewClassReachesThoseInWhichItHidesAnother() throws IOException {
        write("server/src/main/java/io/server/Log.java", "package io.server; class Log {}");
        assertDeletes("Server", "Server$1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pom.xml",
                "storage/pom.xml",
                "wire-protocol/src/main/java/io/wire/Message.java",
                "wire-protocol/generator/src/main/resources/Own.json"
            })
    @Tag("slow")
    void aChangeOfTheBuildOrOfTheMessagesReachesEverything(String name) throws IOException {
        edit(name);
        assertDeletes("Limits", "Log", "LogTest", "Quota", "Server", "Server$1");
    }

    @Test
    void aTestNeedsTheDistributionIfOneOfItsHelpersLooksForIt() throws IOException {
        write("server/src/test/java/io/a/Scripts.java", "class Scripts { String home = \"../target\"; }");
        write("server/src/test/java/io/a/Node.java", "class Node { Scripts scripts; }");
        write("server/src/test/java/io/a/NodeIT.java", "class NodeIT { Node node; }");
        write("server/src/test/java/io/a/PlainIT.java", "class PlainIT { String log = \"target/log\"; }");
        var build = new PartialBuild(root);
        assertTrue(build.needsDistribution(List.of("LogTest", "NodeIT")));
        assertFalse(build.needsDistribution(List.of("LogTest", "PlainIT")));
    }

    @Test
    @Tag("slow")
    void theHelpersOfThisProjectAreRecognised() throws IOException {
        var project = new PartialBuild(Path.of("../..").toAbsolutePath().normalize());
        for (var test : List.of("LauncherIT", "VersionIT", "WebPageBrowserIT")) {
            assertTrue(project.needsDistribution(List.of(test)), test);
        }
        assertFalse(project.needsDistribution(List.of("FetchCallTest", "MirrorCommandsIT", "DifferentialIT")));
    }
}
