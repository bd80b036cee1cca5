package io.barnabas.compat.faults;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.Product;
import io.barnabas.compat.programs.Waiting;
import io.barnabas.compat.releases.Build;
import io.barnabas.harness.FreePorts;
import io.barnabas.harness.TestProcesses;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** What an operator sees of a single node whose disk hangs, or whose clock is wrong. */
class SickMachineIT {
    private static final Duration DEADLINE = Duration.ofMinutes(1);

    private final int adminPort = FreePorts.take(1).get(0);
    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    Path home;

    private ChildBroker start(Map<String, String> environment) throws IOException {
        var broker = new ChildBroker(
                Product.BARNABAS,
                home.resolve("node"),
                Map.of(
                        "admin.listeners", "127.0.0.1:" + adminPort,
                        "broker.heartbeat.interval.ms", "300",
                        "broker.session.timeout.ms", "2000"),
                List.of("-XX:TieredStopAtLevel=1"));
        var words = new ArrayList<>(List.of("env"));
        environment.forEach((name, value) -> words.add(name + "=" + value));
        broker.launchBy(words);
        broker.start();
        return broker;
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + adminPort + path));
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static String doctor(ChildBroker broker) throws IOException {
        var program = Build.in(Build.SOURCES).distribution().resolve("bin/barnabas");
        return TestProcesses.run(program.toString(), "doctor", "--json", "--server", broker.bootstrapServers())
                .text();
    }

    @Test
    void anFsyncThatHangsIsNamedAlthoughNobodyWrites() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/gcc")), "gcc is not installed");
        var disk = new DiskSwitch(home);
        try (var broker =
                start(disk.install(home.toRealPath().resolve("node/data").toString()))) {
            disk.hang(false);
            Waiting.until("/readyz names the disk", DEADLINE, () -> get("/readyz")
                    .body()
                    .contains(broker.dataDir() + " hangs."));
            assertEquals(503, get("/readyz").statusCode());
            assertEquals(200, get("/healthz").statusCode());
            assertTrue(get("/metrics")
                    .body()
                    .lines()
                    .anyMatch(line -> line.matches("barnabas_log_directory_hung.* 1(\\.0)?")));
            var report = doctor(broker);
            assertTrue(report.contains("The disk of " + broker.dataDir() + " on node 1 hangs."), report);

            disk.free();
            Waiting.until("the node is ready", DEADLINE, () -> get("/readyz").statusCode() == 200);
            Waiting.until(
                    "the finding has ended", DEADLINE, () -> !doctor(broker).contains("disk-hung"));
        }
    }

    @Test
    void theDoctorNamesAClockThatIsBehind() throws Exception {
        assumeTrue(ClockSwitch.library().isPresent(), "libfaketime is not installed");
        var clock = new ClockSwitch(home);
        try (var broker = start(clock.install())) {
            assertFalse(doctor(broker).contains("clock"));
            clock.set(Duration.ofHours(-9));
            Waiting.until("the doctor names the clock", DEADLINE, () -> doctor(broker)
                    .contains("The clock of node 1 is 9 h behind that of the doctor's machine."));
        }
    }
}
