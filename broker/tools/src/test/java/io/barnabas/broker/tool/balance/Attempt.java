package io.barnabas.broker.tool.balance;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.connection.Addresses;
import io.barnabas.broker.client.connection.SystemClientClock;
import io.barnabas.broker.tool.terminal.Streams;
import io.barnabas.protocol.ApiException;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A command that runs on a thread of this JVM, and can be interrupted or made to crash. */
final class Attempt {
    static final Duration PATIENCE = Duration.ofSeconds(60);

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final CompletableFuture<MoveCommand.Outcome> outcome = new CompletableFuture<>();
    private volatile boolean interrupted;
    private volatile boolean crashes;

    /** No handler of the command catches this, so it leaves the cluster as a killed process would. */
    private static final class Crash extends Error {
        private static final long serialVersionUID = 1;
    }

    Attempt(String servers, MoveOptions options, Function<MoveCommand, MoveCommand.Outcome> action) {
        var print = new PrintStream(out, true, UTF_8);
        var streams = new Streams(InputStream.nullInputStream(), print, print, false);
        var thread = new Thread(() -> {
            try (var client = new Client(Addresses.parse(servers, 0), "test", 0, 1_000)) {
                outcome.complete(action.apply(new MoveCommand(
                        client.useClock(new SystemClientClock(this::isInterrupted)), streams, options)));
            } catch (ApiException e) {
                print.println(e.getMessage());
                outcome.complete(null);
            } catch (Crash e) {
                outcome.complete(null);
            } catch (RuntimeException e) {
                outcome.completeExceptionally(e);
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    private boolean isInterrupted() {
        if (crashes) {
            throw new Crash();
        }
        return interrupted;
    }

    Attempt awaitOutput(String text) {
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(20))
                .untilAsserted(() -> assertTrue(outcome.isDone() || output().contains(text), this::output));
        if (outcome.isCompletedExceptionally()) {
            outcome.join();
        }
        assertPrinted(text);
        return this;
    }

    Attempt interrupt() {
        interrupted = true;
        return this;
    }

    void crash() {
        crashes = true;
        assertEnd(null, "");
    }

    /** Waits for the end. The outcome is null after an error. */
    void assertEnd(MoveCommand.Outcome expected, String text) {
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(20))
                .untilAsserted(() -> assertTrue(outcome.isDone(), this::output));
        assertEquals(expected, outcome.join(), this::output);
        assertPrinted(text);
    }

    void assertPrinted(String text) {
        assertTrue(output().contains(text), this::output);
    }

    String output() {
        return out.toString(UTF_8);
    }
}
