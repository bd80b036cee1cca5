package io.barnabas.broker.tool.command;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.broker.client.connection.SystemClientClock;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.RiskAcceptance;
import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.broker.tool.mirror.check.NoOutput;
import io.barnabas.broker.tool.mirror.move.CutOver;
import io.barnabas.broker.tool.mirror.move.CutOverOptions;
import io.barnabas.broker.tool.mirror.move.StopSignal;
import io.barnabas.broker.tool.mirror.move.WriterExclusion;
import io.barnabas.protocol.ApiException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A cut-over with {@code --fence acl} refuses no write of an application that still runs. */
@Tag("slow")
class WriteBlockTimingIT extends OnMirrorPair {
    private static final long QUIET_MS = 1_000;

    WriteBlockTimingIT() {
        super(WITH_ACLS, WITH_ACLS);
    }

    @Test
    void theBlockWaitsForWritesAndThenForCommitsWithoutAMember() {
        pair.mirror("piped", 1);
        var steps = new AtomicInteger();
        cutOver("piped", List.of(), () -> {
            int step = steps.incrementAndGet();
            if (step <= 16) {
                assertFalse(isBlocked("piped"), "blocked at step " + step);
                if (step <= 8) {
                    source.write("piped", "more\n");
                } else {
                    commitOneMore("piped");
                }
            }
        });
        assertTrue(isBlocked("piped"));
        assertEquals("record\n" + "more\n".repeat(8), target.read("piped"));
    }

    @Test
    void onlyAnAcceptedTopicIsBlockedUnderItsProducer() {
        pair.mirror("two-logs", 1);
        pair.mirror("two-orders", 1);
        var stopped = new AtomicBoolean();
        cutOver("two-.*", RiskAcceptance.parse("refused-writes:topic:two-logs"), () -> {
            if (!stopped.get()) {
                source.write("two-logs", "more\n");
                stopped.set(isBlocked("two-logs"));
                assertFalse(isBlocked("two-orders"));
            }
        });
        assertTrue(isBlocked("two-orders"));
    }

    @Test
    void aCommitBehindTheBlockEndsTheCutOver() {
        pair.mirror("woken", 1);
        var woke = new AtomicBoolean();
        var said = assertThrows(
                        ApiException.class,
                        () -> cutOver("woken", List.of(), () -> {
                            if (isBlocked("woken") && !woke.getAndSet(true)) {
                                commitOneMore("woken");
                            }
                        }))
                .getMessage();
        assertTrue(said.contains("while writes were blocked: of-woken."), said);
        assertFalse(isBlocked("woken"));
    }

    @Test
    void aLaterStageReportsOnlyItsOwnTopics() {
        pair.mirror("stage-1", 1);
        pair.mirror("stage-2", 1);
        var line = "mirror cut-over --fence acl --quiet-time 1 --producers-restarted --yes --topics ";
        target.done(line + "stage-1");
        var said = target.done(line + "stage-.*");
        assertTrue(said.contains("Moved 1 topic (stage-2) here"), said);
    }

    private void commitOneMore(String topic) {
        source.done("consume " + topic + " --max 1 --group of-" + topic);
    }

    private boolean isBlocked(String topic) {
        return source.done("acl list").lines().anyMatch(acl -> acl.contains("deny") && acl.contains(topic));
    }

    private void cutOver(String topics, List<RiskAcceptance> accepted, Runnable step) {
        var application = new SteppedApplication(step);
        try (var there = source.client();
                var here = target.client()) {
            var migration =
                    new MirrorClusters(here.useClock(application), servers -> there.useClock(application), application);
            var options = new CutOverOptions(
                    TopicChoice.of(topics),
                    WriterExclusion.FENCED,
                    CutOverOptions.DEFAULT_TIMEOUT_MS,
                    true,
                    Optional.empty(),
                    Set.of(),
                    StopSignal.quietFor(QUIET_MS));
            assertTrue(new CutOver(migration.accepting(accepted)).run(options, true));
        }
    }

    /** Once it was told to stop, it takes a step in each pause of the command. Time passes only in these pauses. */
    private static final class SteppedApplication extends NoOutput implements ClientClock {
        private final Runnable step;
        private final ClientClock real = new SystemClientClock(() -> false);
        private long nowMs = real.nowMs();
        private boolean wasTold;

        SteppedApplication(Runnable step) {
            this.step = step;
        }

        @Override
        public long nowMs() {
            return nowMs;
        }

        @Override
        public void pause(long ms) {
            if (wasTold) {
                step.run();
            }
            real.pause(ms);
            nowMs += ms;
        }

        @Override
        public boolean isInterrupted() {
            return false;
        }

        @Override
        public void say(String sentence) {
            wasTold |= sentence.contains("stop the applications now");
        }
    }
}
