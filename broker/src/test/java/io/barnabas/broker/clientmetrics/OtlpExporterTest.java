package io.barnabas.broker.clientmetrics;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.function.ToIntFunction;

import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.time.Timer;
import io.barnabas.storage.runtime.Threads;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The queue for the endpoint. The test runs the exporter's tasks and timeouts itself. */
class OtlpExporterTest {
    private static final int NO_RESPONSE = -1;

    private final Telemetry telemetry = new Telemetry();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Queue<Timeout> timeouts = new ArrayDeque<>();
    private final List<String> requests = new ArrayList<>();
    private ToIntFunction<String> status = body -> 200;
    private String retryAfter;
    private byte[] responseBody = {};
    private double random;
    private int aborts;
    private final OtlpExporter exporter = new OtlpExporter(
            new Scripted(), (name, count) -> new Pool(), this::schedule, () -> 0, () -> random, telemetry);

    private record Timeout(long delayMs, Runnable task) {}

    @Test
    void waitingPushesGoInOneRequestAndNotOnTheClientsThread() {
        offer("a", "b", "c");
        assertEquals(List.of(), requests);
        runTasks();
        offer("d");
        runTasks();
        assertEquals(List.of("abc", "d"), requests);
        assertEquals(4, count("sent_total"));
        assertEquals(List.of(), List.copyOf(timeouts));
    }

    @Test
    void anAbsentEndpointIsTriedLessAndLessOftenAndGetsEverythingOnceItIsBack() {
        status = body -> requests.size() % 2 == 0 ? 503 : NO_RESPONSE;
        var pauses = new ArrayList<Long>();
        try (var log = CapturedLog.of(OtlpExporter.class.getName())) {
            for (var push : List.of("a", "b", "c", "d", "e", "f", "g")) {
                offer(push);
                runTasks();
                pauses.add(fireTimeout());
            }
            assertEquals(1, log.lines().size());
        }
        status = body -> 200;
        runTasks();
        assertEquals(List.of(1_000L, 2_000L, 4_000L, 8_000L, 16_000L, 30_000L, 30_000L), pauses);
        assertEquals("abcdefg", requests.get(requests.size() - 1));
        assertEquals(7, count("sent_total"));
        assertEquals(7, count("failed_requests_total"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            120;                           0;   120000
            120;                           0.5; 150000
            Thu, 01 Jan 1970 00:02:00 GMT; 0;   120000
            99999999999999999999;          0;   3600000
            0;                             0;   1000
            soon;                          1;   1500
            """)
    void thePauseFollowsRetryAfterAndHasJitter(String header, double chance, long pauseMs) {
        status = body -> 429;
        retryAfter = header;
        random = chance;
        offer("a");
        runTasks();
        assertEquals(pauseMs, fireTimeout());
    }

    @Test
    void dataPointsThatASuccessRejectsAreCountedAndLoggedAndNotSentAgain() {
        // partial_success { rejected_data_points: 3, error_message: "old\n" }
        responseBody = HexFormat.of().parseHex("0a08" + "0803" + "12046f6c640a");
        try (var log = CapturedLog.of(OtlpExporter.class.getName())) {
            offer("a");
            runTasks();
            responseBody = "<html>".getBytes(US_ASCII);
            offer("b");
            runTasks();
            assertLinesMatch(List.of("WARN .* dropped 3 data points: old.*", "INFO .*"), log.lines());
        }
        assertEquals(List.of("a", "b"), requests);
        assertEquals(3, count("rejected_data_points_total"));
    }

    @Test
    void eachWarningIsFollowedByOneLineWhenTheEndpointIsBack() {
        try (var log = CapturedLog.of(OtlpExporter.class.getName())) {
            for (int answer : List.of(200, 500, 200, 200, 500, 200)) {
                status = body -> answer;
                offer("a");
                runTasks();
            }
            assertLinesMatch(List.of("WARN .* 500.*", "INFO .* takes metrics again\\."), log.lines());
        }
    }

    @Test
    void aFullQueueDropsTheOldestPushes() {
        for (char name = 'a'; name <= 'f'; name++) {
            offer(String.valueOf(name).repeat(OtlpExporter.MAX_QUEUED_BYTES / 4));
            assertTrue(exporter.queuedBytes() <= OtlpExporter.MAX_QUEUED_BYTES);
        }
        runTasks();
        assertEquals(
                List.of('c', 'd', 'e', 'f'),
                requests.stream().map(body -> body.charAt(0)).toList());
        assertEquals(2, count("dropped_total", "reason", "queue_full"));
        assertEquals(0, exporter.queuedBytes());
    }

    @Test
    void aPushThatTheEndpointRefusesDoesNotTakeOthersWithIt() {
        status = body -> body.contains("x") ? 400 : 200;
        offer("a", "x", "b");
        runTasks();
        offer("c", "d");
        runTasks();
        assertEquals(List.of("axb", "a", "x", "b", "cd"), requests);
        assertEquals(1, count("dropped_total", "reason", "refused"));
    }

    @Test
    void aRequestThatTakesTooLongIsAborted() {
        status = body -> {
            assertEquals(OtlpExporter.TIMEOUT_MS, fireTimeout());
            runTasks();
            return NO_RESPONSE;
        };
        offer("a");
        runTasks();
        assertEquals(1, aborts);
        assertEquals(1, exporter.queuedBytes());
    }

    @Test
    void closingAbortsTheRequestAndSendsNothingMore() {
        offer("a");
        exporter.close();
        offer("b");
        runTasks();
        assertEquals(List.of(), requests);
        assertEquals(1, aborts);
    }

    private void offer(String... pushes) {
        for (var push : pushes) {
            exporter.offer(push.getBytes(US_ASCII));
        }
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    private Timer.Deadline schedule(long delayMs, Runnable task) {
        var timeout = new Timeout(delayMs, task);
        timeouts.add(timeout);
        return () -> timeouts.remove(timeout);
    }

    private long fireTimeout() {
        assertEquals(1, timeouts.size());
        var timeout = timeouts.remove();
        timeout.task().run();
        return timeout.delayMs();
    }

    private long count(String name, String... labels) {
        return telemetry
                .counter("barnabas_client_telemetry_" + name, "", labels)
                .sum();
    }

    private final class Scripted implements OtlpEndpoint {
        @Override
        public OtlpResponse post(byte[] body) throws IOException {
            var text = new String(body, US_ASCII);
            requests.add(text);
            int answer = status.applyAsInt(text);
            if (answer == NO_RESPONSE) {
                throw new IOException("no response");
            }
            return OtlpResponse.of(answer, retryAfter, responseBody);
        }

        @Override
        public void abort() {
            aborts++;
        }
    }

    private final class Pool implements Threads.Pool {
        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }

        @Override
        public void shutdown() {}

        @Override
        public void close() {}
    }
}
