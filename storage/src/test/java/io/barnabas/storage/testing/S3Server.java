package io.barnabas.storage.testing;

import java.io.File;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

import io.barnabas.harness.FreePorts;
import io.barnabas.harness.TestProcesses;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** A real server for S3 on loopback, with one empty bucket. Its process does not outlive the test class. */
public abstract class S3Server implements AutoCloseable {
    public static final String BUCKET = "records";
    public static final String REGION = "us-east-1";
    public static final String ACCESS_KEY = "broker";
    public static final String SECRET_KEY = "secret-of-the-broker";

    final int port = FreePorts.take(1).get(0);
    private Process process;

    /** Starts SeaweedFS, or MinIO with {@code -Ds3.server=minio}. Skips the test if the program is not installed. */
    public static S3Server start(Path directory) throws IOException {
        return System.getProperty("s3.server", "").equals("minio")
                ? MinIo.start(directory)
                : SeaweedFs.start(directory);
    }

    public String endpoint() {
        return "http://127.0.0.1:" + port;
    }

    /** The keys with which a broker keeps its objects below a prefix of the bucket. */
    public Map<String, String> settings(String prefix) {
        return Map.of(
                "remote.store.url", "s3://" + BUCKET + "/" + prefix,
                "remote.store.endpoint", endpoint(),
                "remote.store.region", REGION,
                "remote.store.access.key", ACCESS_KEY,
                "remote.store.secret.key", SECRET_KEY);
    }

    /** The server still accepts connections, but reads and answers nothing. */
    public void pause() throws IOException {
        signal("STOP");
    }

    public void resume() throws IOException {
        signal("CONT");
    }

    /** Kills the server. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    private void signal(String name) throws IOException {
        TestProcesses.succeed("sh", "-c", "kill -" + name + " " + process.pid());
    }

    static void assumeInstalled(String program) {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                        .anyMatch(folder -> Files.isExecutable(Path.of(folder, program))),
                program + " is not installed");
    }

    void launch(List<String> arguments, Map<String, String> environment, Path directory, Callable<Boolean> isReady)
            throws IOException {
        var command = new ProcessBuilder(arguments);
        command.environment().putAll(environment);
        var log = directory.resolve("server.log");
        // The server also looks for settings in these two places.
        command.directory(directory.toFile()).environment().put("HOME", directory.toString());
        process = TestProcesses.start(command.redirectErrorStream(true).redirectOutput(log.toFile()));
        Wait.until("the server is ready; see " + log, Duration.ofMinutes(2), () -> {
            assertTrue(process.isAlive(), "The server has ended; see " + log);
            try {
                return isReady.call();
            } catch (IOException notListening) {
                return false;
            }
        });
    }

    /** Sends a request without credentials, and returns the status of the answer. */
    static int status(String method, int port, String path, byte[] body) throws IOException {
        var url = URI.create("http://127.0.0.1:" + port + path).toURL();
        var connection = (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
        try {
            connection.setRequestMethod(method);
            connection.setReadTimeout(30_000);
            if (body.length > 0) {
                connection.setDoOutput(true);
                connection.setRequestProperty("Content-Type", "application/octet-stream");
                connection.getOutputStream().write(body);
            }
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }
}
