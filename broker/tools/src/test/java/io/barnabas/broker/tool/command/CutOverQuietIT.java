package io.barnabas.broker.tool.command;

import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.broker.client.connection.SystemClientClock;
import io.barnabas.broker.tool.command.MirrorPair.End;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.broker.tool.mirror.check.NoOutput;
import io.barnabas.broker.tool.mirror.move.CutOver;
import io.barnabas.broker.tool.mirror.move.CutOverOptions;
import io.barnabas.broker.tool.mirror.move.WriterExclusion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The time for which the source of a cut-over must be quiet. */
@Tag("slow")
class CutOverQuietIT extends OnMirrorPair {
    CutOverQuietIT() {
        super(WITH_ACLS, WITH_ACLS);
    }

    @Test
    void aLastWriteStartsItAnewAtOnce() {
        var writer = cutOver("orders", WriterExclusion.STOPPED);

        assertTrue(writer.quietMs >= 2_000, "quiet for " + writer.quietMs + " ms");
        long noticedMs = writer.nowMs - writer.quietMs - writer.wroteMs;
        assertTrue(noticedMs >= 0 && noticedMs < 1_000, "the write was noticed after " + noticedMs + " ms");
        assertNull(writer.fencedMs);
    }

    /** As a super user, the writer passes the fence. */
    @Test
    void theFenceIsReportedWithItsOwnTime() {
        var writer = cutOver("fenced", WriterExclusion.FENCED);

        assertEquals(
                List.of(
                        "Moved 1 topic (fenced) here, " + writer.quietMs + " ms after the source had become quiet.",
                        "The write block has refused writes for " + writer.fencedMs + " ms so far."),
                writer.lines.subList(0, 2));
        assertTrue(writer.fencedMs > writer.quietMs, writer.lines::toString);
    }

    private LateWriter cutOver(String topic, WriterExclusion writers) {
        pair.mirror(topic, 1);
        var writer = new LateWriter(source, topic);
        try (var there = source.client();
                var here = target.client()) {
            var migration = new MirrorClusters(here.useClock(writer), servers -> there.useClock(writer), writer);
            var options = new CutOverOptions(TopicChoice.of(topic), writers, CutOverOptions.DEFAULT_TIMEOUT_MS, false);
            new CutOver(migration).run(options, true);
        }
        assertEquals("record\nlast\n", target.read(topic));
        return writer;
    }

    /** Writes once more after it was told to stop. Its time passes only in the pauses of the command. */
    private static final class LateWriter extends NoOutput implements ClientClock {
        private final End source;
        private final String topic;
        private final ClientClock real = new SystemClientClock(() -> false);
        private long nowMs = real.nowMs();
        private boolean awaitsFence;
        private boolean isLastWriteDue;
        private long wroteMs;
        private long quietMs;
        private Long fencedMs;
        private List<String> lines;

        LateWriter(End source, String topic) {
            this.source = source;
            this.topic = topic;
        }

        @Override
        public long nowMs() {
            return nowMs;
        }

        @Override
        public void pause(long ms) {
            if (isLastWriteDue) {
                isLastWriteDue = false;
                source.write(topic, "last\n");
                wroteMs = nowMs;
            } else if (awaitsFence && source.done("acl list").contains("deny")) {
                // By its next pause, the command has seen the fence too.
                awaitsFence = false;
                isLastWriteDue = true;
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
            isLastWriteDue |= sentence.contains("Stop the applications");
            awaitsFence |= sentence.contains("are blocked once");
        }

        @Override
        public void result(Map<String, Object> json, List<String> lines) {
            quietMs = (Long) json.get("pauseMs");
            fencedMs = (Long) json.get("fencedMs");
            this.lines = lines;
        }
    }
}
