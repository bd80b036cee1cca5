package io.barnabas.broker.tool;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

import io.barnabas.broker.testing.ManualLinks;
import io.barnabas.harness.FreePorts;
import io.barnabas.harness.HiddenLinux;
import io.barnabas.harness.TestProcesses;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** What Linux can show of the quick start on macOS. */
@Tag("slow")
class LaptopIT {
    private static final Path BUSYBOX = Path.of("/bin/busybox");
    /** All that the scripts of the quick start may call. POSIX has them, except for readlink, which macOS has too. */
    private static final List<String> PROGRAMS =
            List.of("sh", "cat", "dirname", "grep", "mkdir", "mv", "nice", "readlink", "rm", "sleep", "touch");

    @TempDir
    Path dir;

    @Test
    void theQuickStartNeedsNoProcNoEpollAndNoProgramOfGnu() throws Exception {
        assumeTrue(HiddenLinux.isPossible(), "This user may not create a mount namespace");
        assumeTrue(Files.isExecutable(BUSYBOX), "busybox is not installed");
        var path = Files.createDirectory(dir.resolve("path"));
        for (var program : PROGRAMS) {
            Files.createSymbolicLink(path.resolve(program), BUSYBOX);
        }
        // On macOS, /usr/bin/java only starts the real one, and does not reveal its version.
        Files.writeString(path.resolve("java"), "#!/bin/sh\nexec '" + TestProcesses.ofJdk("java") + "' \"$@\"\n");
        assertTrue(path.resolve("java").toFile().setExecutable(true));
        int port = FreePorts.take(1).get(0);
        var server = " --server 127.0.0.1:" + port;

        var log = dir.resolve("broker.log");
        var broker = TestProcesses.start(shell("exec sh \"$0\" start --port " + port)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile()));
        Distribution.awaitText(log, "Clients can connect to");
        TestProcesses.succeed(shell("echo 'hello, world' | sh \"$0\" produce greetings" + server));
        assertEquals("hello, world\n", TestProcesses.succeed(shell("sh \"$0\" consume greetings 2> err" + server)));
        broker.destroy();
        broker.waitFor();

        assertTrue(Files.exists(dir.resolve("data/.kafka_cleanshutdown")));
        var problems =
                Files.readAllLines(log).stream().filter(line -> line.matches(".*( ERROR |not found|Exception).*"));
        assertEquals(List.of(), problems.filter(line -> !line.contains("epoll")).toList());
    }

    private ProcessBuilder shell(String line) {
        var barnabas = Distribution.BIN.resolve("barnabas").toString();
        var builder = HiddenLinux.command(List.of("env", "PATH=" + dir.resolve("path"), "sh", "-c", line, barnabas));
        builder.environment().keySet().removeIf(name -> name.matches("JAVA_HOME|(KAFKA|BARNABAS)_.*"));
        return builder.directory(dir.toFile());
    }

    /** A clone on macOS or Windows gets only one of two such files, and would show the other as changed. */
    @Test
    void filesWhoseNamesDifferOnlyInCaseAreEqual() throws IOException {
        var byName = ManualLinks.files(Path.of("../..").toAbsolutePath().normalize()).stream()
                .collect(Collectors.groupingBy(file -> file.toString().toLowerCase(Locale.ROOT)));
        for (var files : byName.values()) {
            for (var other : files.subList(1, files.size())) {
                assertEquals(-1, Files.mismatch(files.get(0), other), files::toString);
            }
        }
    }
}
