package io.barnabas.compat.project;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.barnabas.compat.releases.Build;
import io.barnabas.harness.TestProcesses;
import io.barnabas.harness.TestProcesses.Exit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** When {@code bin/release} keeps its files. It runs in a small repository whose build takes no time. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
class ReleaseScriptTest {
    private static final String MAVEN = """
            #!/usr/bin/env bash
            mkdir -p target broker/{tools,junit}/target
            touch target/barnabas-1.0.0.tgz broker/junit/target/barnabas-junit-1.0.0.jar broker/{tools,junit}/target/bom.json
            eval "$BUILD"
            """;

    @TempDir
    private Path folder;

    private Path repository;

    @BeforeEach
    void commit() throws IOException {
        repository = folder.resolve("repository");
        write("bin/release", Files.readString(Build.SOURCES.resolve("bin/release")));
        write("mvnw", MAVEN);
        write("config/helm/Chart.yaml", "name: barnabas\n");
        write("config/helm/values.yaml", Files.readString(Build.SOURCES.resolve("config/helm/values.yaml")));
        write(".gitignore", "target\n");
        write("pom.xml", "  <version>1.0.0</version>\n");
        assertCode(0, run("git init && git add . && git -c user.name=test -c user.email= commit -m test", ""));
    }

    @Test
    void equalBuildsGiveFilesWithChecksums() throws IOException {
        assertCode(0, run("bin/release", ""));
        assertEquals(
                """
                barnabas-1.0.0.cdx.json: OK
                barnabas-1.0.0.tgz: OK
                barnabas-chart-1.0.0.tgz: OK
                barnabas-junit-1.0.0.cdx.json: OK
                barnabas-junit-1.0.0.jar: OK
                """,
                run("cd target/release/*/files && LC_ALL=C sha256sum -c SHA256SUMS", "")
                        .text());
    }

    @Test
    void theChartOfATaggedReleaseNamesItsImage() throws IOException {
        assertCode(0, run("bin/release --tag v1.0.0 --image registry.test/shop/barnabas", ""));
        var values = run("tar -xOf target/release/*/files/barnabas-chart-1.0.0.tgz barnabas/values.yaml", "")
                .text();
        assertTrue(values.contains("image:\n  repository: registry.test/shop/barnabas\n  tag: 1.0.0\n"), values);
    }

    @Test
    void aWrongTagOrImageIsRefused() throws IOException {
        for (var options : List.of("--tag v1.0.1", "--tag v1.0.0-SNAPSHOT", "--tag", "--image barnabas:1")) {
            assertCode(2, run("bin/release " + options, ""));
        }
    }

    @Test
    void buildsThatDifferOrFailLeaveNoFiles() throws IOException {
        assertCode(0, run("bin/release", ""));
        for (var build :
                List.of("pwd > target/barnabas-1.0.0.tgz", "echo $TZ > broker/tools/target/bom.json", "exit 3")) {
            assertCode(1, run("bin/release", build));
            assertCode(1, run("test -e target/release/*/files", ""));
        }
    }

    @Test
    void theCallersOptionsDoNotReachTheBuild() throws IOException {
        var options = "MAVEN_ARGS=-o MAVEN_OPTS=-Da=1 JAVA_OPTS=-Db=2";
        assertCode(0, run(options + " bin/release", "test -z \"$MAVEN_ARGS$MAVEN_OPTS$JAVA_OPTS\""));
    }

    @Test
    void argumentsAndUncommittedChangesAreRefused() throws IOException {
        assertCode(2, run("bin/release faults", ""));
        assertCode(2, run("echo >> pom.xml && bin/release", ""));
    }

    private void write(String name, String text) throws IOException {
        var file = repository.resolve(name);
        Files.createDirectories(file.getParent());
        assertTrue(Files.writeString(file, text).toFile().setExecutable(true));
    }

    private Exit run(String command, String build) throws IOException {
        var builder = new ProcessBuilder("sh", "-c", command).directory(repository.toFile());
        // In a hook, these would lead git to the developer's repository.
        builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        builder.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
        builder.environment().putAll(Map.of("TMPDIR", folder.toString(), "BUILD", build));
        return TestProcesses.run(builder);
    }

    private static void assertCode(int code, Exit exit) {
        assertEquals(code, exit.code(), exit.text());
    }
}
