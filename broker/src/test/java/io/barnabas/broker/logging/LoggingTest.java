package io.barnabas.broker.logging;

import java.io.ByteArrayOutputStream;
import java.nio.charset.Charset;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Random;
import java.util.TimeZone;
import java.util.logging.Level;
import java.util.logging.LogRecord;

import com.fasterxml.jackson.jr.ob.JSON;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class LoggingTest {

    @Test
    void aLineHasKafkasForm() {
        var entry = new LogRecord(Level.WARNING, "Hello {0}");
        entry.setParameters(new Object[] {"there"});
        entry.setLoggerName("io.barnabas.Some");
        entry.setThrown(new IllegalStateException("why"));
        var out = new ByteArrayOutputStream();
        new LineHandler(out).publish(entry);
        var text = out.toString(Charset.defaultCharset());
        assertTrue(
                text.matches(
                        "(?s)\\[\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d,\\d{3}] WARN Hello there \\(io.barnabas.Some\\)\\R"
                                + "java.lang.IllegalStateException: why\\R.*"),
                text);
    }

    @Test
    void aMessageStaysOnItsLine() {
        var entry = new LogRecord(Level.INFO, "client \n[2026] ERROR forged\u001b[31m");
        entry.setLoggerName("some");
        var line = new LineFormatter().format(entry);
        assertEquals(1, line.lines().count(), line);
        assertTrue(line.contains("client \\u000a[2026] ERROR forged\\u001b[31m (some)"), line);
    }

    @Test
    void theMessageOfAnExceptionStaysOnItsLine() {
        var entry = new LogRecord(Level.INFO, "a\u2028[2026] ERROR forged");
        entry.setThrown(new IllegalStateException("b\n[2026] ERROR forged", new Error("c\r[2026] ERROR forged")));
        var text = new LineFormatter().format(entry);
        assertFalse(text.matches("(?s).*\\R\\[2026].*"), text);
        assertTrue(text.contains("Caused by: java.lang.Error: c\\u000d[2026]"), text);
    }

    @Test
    void jsonHasAnEventWithItsExceptionOnOneLine() throws Exception {
        var entry = new LogRecord(Level.WARNING, "\"a\"\n\u0085\\\u2028");
        entry.setInstant(Instant.EPOCH);
        entry.setThrown(new IllegalStateException("why"));
        var line = new JsonLineFormatter().format(entry);
        assertTrue(line.matches("\\V+\\R"), line);
        var fields = JSON.std.mapFrom(line);
        assertEquals("1970-01-01T00:00:00.000Z", fields.get("@timestamp"));
        assertEquals("WARN", fields.get("log.level"));
        assertEquals(entry.getMessage(), fields.get("message"));
        assertTrue(fields.get("error.stack_trace").toString().contains("\tat io.barnabas"), line);
    }

    @Test
    void datesAgreeWithTheJdk() {
        var zone = TimeZone.getTimeZone("Australia/Lord_Howe");
        var expected =
                DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss,SSS").withZone(ZoneId.of("Australia/Lord_Howe"));
        var random = new Random(7);
        for (var i = 0; i < 20_000; i++) {
            var ms = (long) (random.nextDouble() * 6e12) - 1_000_000_000_000L;
            var line = new StringBuilder();
            LineFormatter.appendTime(line, ms, zone);
            assertEquals(expected.format(Instant.ofEpochMilli(ms)), line.toString());
        }
    }

    /** The messages are from JRaft 1.4.1. */
    @Test
    void ordinaryEventsOfElectionsAndStopsAreNotLogged() {
        for (var ordinary : List.of(
                "Node <m/n3:1> received invalid PreVoteResponse from n1:1, state not in STATE_FOLLOWER but STATE_CANDIDATE.",
                "Node <m/n3:1> received invalid RequestVoteResponse from n2:1, state not in STATE_CANDIDATE but STATE_LEADER.",
                "Node <m/n2:1> received invalid PreVoteResponse from n1:1, term 15, expect=14.",
                "Node <m/n2:1> reject term_unmatched AppendEntriesRequest from n3:1, term=14, prevLogIndex=108.",
                "Node <m/n1:1> PreVote to n2:1 error: Status[ETIMEDOUT<1010>: RPC exception:no answer within 4000 ms].",
                "Candidate node <m/n1:1> term 2 steps down when election reaching vote timeout: fail to get quorum vote-granted.",
                "Node <m/n1:1> raise term 3 when getLastLogId.",
                "Node <m/n1:1> raise term 3 when get lastLogId.",
                "Node <m/n2:1> ignore PreVoteRequest from n1:1 as it is not in conf <>.",
                "Fail to issue RPC to n2:1, consecutiveErrorTimes=1, error=Status[ETIMEDOUT<1010>: RPC exception]",
                "Heartbeat to peer n2:1 failure, try to send a probe request, groupId=m.",
                "Node <m/n2:1> ignore stale AppendEntriesRequest from n1:1, term=1, currTerm=2.",
                "Fail to run ConfigurationChangeDone, status: Status[EPERM<1008>: Leader stepped down].",
                "Fail to issue RPC to n1:1, consecutiveErrorTimes=11, error=Status[EINTERNAL<1004>: RPC exception:"
                        + "java.io.IOException: RaftMessage to node 1 (127.0.0.1:9095) failed: the connection was refused]",
                "Node <m/n1:1> RequestVote to n2:1 error: Status[ENOENT<1012>: Peer id not found: n2:1, group: m].",
                "Node <m/n2:1> RequestVote to n1:1 error: Status[EINTERNAL<1004>: RPC exception:"
                        + "java.util.concurrent.RejectedExecutionException: Task T@7 rejected from E@2[Terminated, pool size = 0]].",
                "Replicator Replicator [state=Replicate, peerId=n2:1, type=Follower] stops sending entries.")) {
            assertTrue(Logging.isHarmless(new LogRecord(Level.WARNING, ordinary)), ordinary);
        }
        for (var lasting : List.of(
                "Fail to issue RPC to n2:1, consecutiveErrorTimes=11, error=Status[ETIMEDOUT<1010>: RPC exception]",
                "Node <m/n1:1> steps down when alive nodes don't satisfy quorum, term=1, deadNodes=n2:1.")) {
            assertFalse(Logging.isHarmless(new LogRecord(Level.WARNING, lasting)), lasting);
        }
        var failure = new LogRecord(Level.SEVERE, "handleRequest failed");
        assertFalse(Logging.isHarmless(failure));
        failure.setThrown(new IllegalStateException("Client service is uninitialized."));
        assertTrue(Logging.isHarmless(failure));
        failure.setThrown(new IllegalStateException("something else"));
        assertFalse(Logging.isHarmless(failure));
    }

    @Test
    void levelsAreReadAndSetByLog4jsNames() {
        Logging.setLevel("io.barnabas.test.levels", Logging.levelNamed("DEBUG").orElseThrow());
        assertEquals("DEBUG", Logging.levels().get("io.barnabas.test.levels"));
        Logging.setLevel("io.barnabas.test.levels", null);
        assertTrue(Logging.exists(Logging.ROOT));
        assertTrue(Logging.levelNamed("LOUD").isEmpty());
    }
}
