package io.barnabas.broker.tool;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.objectstore.ObjectStores;
import io.barnabas.broker.objectstore.StoreCheck;
import io.barnabas.harness.FreePorts;
import io.barnabas.harness.TestProcesses;
import io.barnabas.storage.file.RealDisk;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** How the jars of the distribution find the AWS SDK, which is not on their class path. */
@Tag("slow")
class S3LibraryIT {
    private static final Path LIBS = Distribution.BIN.resolveSibling("libs");

    @TempDir
    Path dir;

    @Test
    void aDirectoryLoadsNothingOfTheSdk() throws Exception {
        var exit = check(LIBS, "file:" + dir.resolve("store"));

        assertEquals(0, exit.code(), exit::text);
        assertTrue(loadedClasses().contains("DirectoryObjectStore"));
        assertFalse(loadedClasses().contains("software.amazon"));
    }

    @Test
    void aBucketLoadsItFromItsFolder() throws Exception {
        var exit = check(LIBS, "s3://bucket");

        assertTrue(exit.text().contains("cannot be reached"), exit::text);
        var fromSdk = loadedClasses()
                .lines()
                .filter(line -> line.matches(".* (software[.]amazon|org[.]apache[.]hc)[.].*[.]jar"));
        assertEquals(
                List.of(true),
                fromSdk.map(line -> line.contains("/libs/s3/")).distinct().toList());
    }

    @Test
    void aBucketIsRefusedWithoutTheFolder() throws Exception {
        try (var jars = Files.newDirectoryStream(LIBS, "*.jar")) {
            for (var jar : jars) {
                Files.copy(jar, dir.resolve(jar.getFileName()));
            }
        }

        var exit = check(dir, "s3://bucket");

        assertTrue(exit.text().contains("ConfigException: remote.store.url names a bucket, but"), exit::text);
    }

    private TestProcesses.Exit check(Path libs, String url) throws Exception {
        var tests = Path.of(
                getClass().getProtectionDomain().getCodeSource().getLocation().toURI());
        return TestProcesses.run(new ProcessBuilder(
                        TestProcesses.ofJdk("java"),
                        "-XX:TieredStopAtLevel=1",
                        "-Xlog:class+load:file=classes.log::filecount=0",
                        "-cp",
                        libs + "/*" + File.pathSeparator + tests,
                        CheckingProgram.class.getName(),
                        url,
                        "http://127.0.0.1:" + FreePorts.take(1).get(0))
                .directory(dir.toFile()));
    }

    private String loadedClasses() throws IOException {
        return Files.readString(dir.resolve("classes.log"));
    }

    /** Does with a URL and an endpoint what the start of a broker does. */
    static final class CheckingProgram {
        private CheckingProgram() {}

        public static void main(String[] args) throws IOException {
            var config = BrokerConfig.of(Map.of(
                    "process.roles", "broker",
                    "node.id", "1",
                    "controller.listener.names", "CONTROLLER",
                    "controller.quorum.voters", "2@127.0.0.1:1",
                    "remote.store.url", args[0],
                    "remote.store.endpoint", args[1],
                    "remote.store.region", "us-east-1",
                    "remote.store.access.key", "access",
                    "remote.store.secret.key", "secret"));
            ObjectStores.check(config);
            try (var store = ObjectStores.open(config, new RealDisk()).orElseThrow()) {
                StoreCheck.run(store, "probe");
            }
        }
    }
}
