package io.barnabas.compat.mirror;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.testing.TestAuthority;
import io.barnabas.compat.programs.Kcat;
import io.barnabas.harness.TestProcesses;
import io.barnabas.storage.testing.Wait;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * A group whose one member reads the orders with librdkafka, and prints them to a file.
 */
final class KcatGroup implements AutoCloseable {
    static final String USER = "CN=reader";

    private final String name;
    private final Path folder;
    private Process member;

    KcatGroup(String name, Path home, TestAuthority authority) throws IOException {
        this.name = name;
        folder = Files.createDirectories(home.resolve(name));
        var identity = authority.client(USER);
        Files.writeString(folder.resolve("ca.pem"), authority.certificatePem());
        Files.writeString(folder.resolve("chain.pem"), identity.chainPem());
        Files.writeString(folder.resolve("key.pem"), identity.keyPem());
        // A member that loses its session repeats records at any broker, so it must outlast the kills.
        Files.writeString(folder.resolve("kcat.conf"), """
                security.protocol=SSL
                ssl.ca.location=ca.pem
                ssl.certificate.location=chain.pem
                ssl.key.location=key.pem
                auto.offset.reset=earliest
                session.timeout.ms=300000
                auto.commit.interval.ms=2000
                fetch.wait.max.ms=1000
                """);
    }

    String name() {
        return name;
    }

    void start(Side side, String... options) throws IOException {
        var command = new ArrayList<>(List.of(Kcat.PATH.toString(), "-F", "kcat.conf", "-E", "-b", side.servers()));
        command.addAll(List.of(options));
        command.addAll(List.of("-f", "%p%s\\n", "-G", name, OrderWriter.TOPIC));
        member = TestProcesses.start(new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectOutput(Redirect.appendTo(folder.resolve("orders").toFile()))
                .redirectError(Redirect.appendTo(folder.resolve("errors").toFile())));
    }

    /** Only for a member that has read all orders: kcat may commit a record that it drops on the signal. */
    void stop() throws IOException {
        member.destroy();
        awaitEnd();
    }

    void awaitEnd() throws IOException {
        Wait.until(name + " ends", Guide.PATIENCE, () -> !member.isAlive());
        assertEquals(0, member.exitValue(), Files.readString(folder.resolve("errors")));
    }

    /** Checks that the members have together printed each order once, in the order of its partition. */
    void assertReadOnce(Map<Integer, Long> ends) throws IOException {
        var next = new HashMap<Integer, Long>();
        try (var lines = Files.lines(folder.resolve("orders"))) {
            lines.forEach(line -> {
                int partition = line.charAt(0) - '0';
                long expected = next.merge(partition, 1L, Long::sum) - 1;
                assertEquals(expected, Long.parseLong(line.substring(1)), () -> name + " in partition " + partition);
            });
        }
        assertEquals(ends, next, name);
    }

    @Override
    public void close() {
        if (member != null) {
            member.destroyForcibly();
        }
    }
}
