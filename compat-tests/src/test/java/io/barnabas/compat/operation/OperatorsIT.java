package io.barnabas.compat.operation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.Product;
import io.barnabas.harness.TestProcesses;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Operators and their scripts look for a broker and stop it, in the same way for Apache Kafka and for Barnabas. */
@Timeout(240)
@Tag("slow")
class OperatorsIT {
    private static final int NOBODY = 65534;
    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

    @TempDir
    Path home;

    private interface Steps<T> {
        T run(ChildBroker broker) throws Exception;
    }

    /** Runs the same steps with both products at the same time. Returns the result of Kafka, then that of Barnabas. */
    private <T> List<T> both(String configuration, Steps<T> steps) throws Exception {
        var kafka = CompletableFuture.supplyAsync(
                () -> run(Product.APACHE_KAFKA, configuration, steps), task -> new Thread(task, "kafka").start());
        var ours = run(Product.BARNABAS, configuration, steps);
        return List.of(kafka.get(), ours);
    }

    private <T> T run(Product product, String configuration, Steps<T> steps) {
        try (var broker =
                ChildBroker.configured(product, home.resolve(product.toString()), Configurations.read(configuration))) {
            broker.keepLog();
            return steps.run(broker);
        } catch (Exception e) {
            throw new IllegalStateException(product.toString(), e);
        }
    }

    /** @param refusal output of a start by another user; empty if this cannot be tested */
    private record Seen(List<String> looks, String refusal) {}

    @Test
    void scriptsFindAndStopABrokerAndAnotherUserCannotStartIt() throws Exception {
        var seen = both("leftovers-of-zookeeper", broker -> {
            broker.start();
            var looks = looks(broker);
            return new Seen(looks, refusalOfAnotherUser(broker));
        });
        var kafka = seen.get(0);
        var ours = seen.get(1);
        assertEquals(kafka.looks(), ours.looks());
        assertTrue(kafka.looks().stream().noneMatch(look -> look.contains("false")), kafka::toString);

        assumeTrue(IS_ROOT, "only root can give files to another user");
        assertTrue(kafka.refusal().contains("Could not read file"), kafka::refusal);
        assertFalse(kafka.refusal().contains("chown"), kafka::refusal);
        var last = ours.refusal().lines().reduce("", (before, line) -> line);
        assertTrue(ours.refusal().contains("AccessDeniedException"), ours::refusal);
        assertTrue(ours.refusal().contains(" belongs to user "), ours::refusal);
        assertTrue(ours.refusal().contains("`chown -R root "), ours::refusal);
        assertTrue(last.contains(" ERROR The broker cannot start. "), ours::refusal);
        assertFalse(ours.refusal().contains("\tat "), ours::refusal);
    }

    /** Finds the broker as scripts do, and stops it like Kafka's stop script. */
    private static List<String> looks(ChildBroker broker) throws Exception {
        var looks = new ArrayList<String>();
        var jps = Path.of(System.getProperty("java.home"), "bin", "jps");
        for (var command : List.of(
                jps + " | grep ' Kafka$'",
                jps + " -l | grep ' kafka\\.Kafka$'",
                "pgrep -f kafka.Kafka",
                "ps ax | grep ' kafka\\.Kafka ' | grep java | grep -v grep")) {
            looks.add(command + ": " + finds(command, broker.pid()));
        }
        assertEquals(0, shell("kill -s TERM " + broker.pid()).waitFor());
        looks.add("exit code " + broker.awaitEnd());
        // Kafka's last lines are missing in this output, because java.util.logging ends earlier.
        var output = Files.readString(broker.output());
        for (var words : List.of("Kafka Server started", "Terminating process due to signal SIGTERM")) {
            looks.add(words + ": " + output.contains(words));
        }
        looks.add("clean stop: " + Files.exists(broker.dataDir().resolve(".kafka_cleanshutdown")));
        return looks;
    }

    /** Starts a broker whose data belong to another user, as after a start by root. */
    private static String refusalOfAnotherUser(ChildBroker broker) throws Exception {
        if (!IS_ROOT) {
            return "";
        }
        try (var files = Files.walk(broker.dataDir())) {
            for (var file : files.toList()) {
                Files.setAttribute(file, "unix:uid", NOBODY);
            }
        }
        int before = Files.readString(broker.output()).length();
        broker.obeyPermissions();
        assertEquals(1, broker.startInVain());
        return Files.readString(broker.output()).substring(before);
    }

    /**
     * Apache Kafka's authorizer refuses everybody except super users, here even the broker itself. A node of Barnabas
     * needs no rights for its own controller, so it starts, and refuses the clients.
     */
    @Test
    void anAuthorizerIsNeverIgnored() throws Exception {
        var output = both("authorizer", broker -> {
            if (broker.product() == Product.APACHE_KAFKA) {
                broker.startUntilItSays("ClusterAuthorizationException");
            } else {
                broker.start();
                try (var admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
                    var created = admin.createTopics(List.of(new NewTopic("t", 1, (short) 1)))
                            .all();
                    assertInstanceOf(
                            TopicAuthorizationException.class,
                            assertThrows(ExecutionException.class, created::get).getCause());
                }
            }
            return Files.readString(broker.output());
        });
        assertTrue(output.get(0).contains("principal=User:ANONYMOUS"), () -> output.get(0));
        assertTrue(
                output.get(1).contains("Principal = User:ANONYMOUS is Denied operation = CREATE"), () -> output.get(1));
    }

    private static Process shell(String command) throws IOException {
        return TestProcesses.start(new ProcessBuilder("sh", "-c", command).redirectErrorStream(true));
    }

    /** Whether one of the lines that a command prints begins with this process id. */
    private static boolean finds(String command, long pid) throws Exception {
        var process = shell(command);
        var text = new String(process.getInputStream().readAllBytes());
        assertTrue(process.waitFor(30, TimeUnit.SECONDS), command);
        return text.lines().map(String::strip).anyMatch(line -> line.matches(pid + "( .*)?"));
    }
}
