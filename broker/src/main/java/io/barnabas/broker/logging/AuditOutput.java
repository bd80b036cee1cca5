package io.barnabas.broker.logging;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Takes the lines of the audit log to standard output, and to {@code audit.log} if the node writes log files. No log level
 * applies to them, and each output has a queue for them alone, so other lines cannot take their room. Any thread.
 */
public final class AuditOutput implements AutoCloseable {
    /** Its handlers get the lines if {@link Logging} has not set up the outputs, as in an embedded broker. */
    public static final String LOGGER = "barnabas.audit";

    public static final String LINE_START = "{\"audit\":";

    /** How full a queue may be for a line to get in. */
    public enum QueueShare {
        /** For lines that anybody can cause. */
        BULK(1 << 20),
        /** For the changes of a user who has just had many lines. */
        BUSY(6 << 20),
        WHOLE(8 << 20);

        final int bytes;

        QueueShare(int bytes) {
            this.bytes = bytes;
        }
    }

    private static final long FLUSH_TIMEOUT_MS = 2_000;
    private static final byte[] LINE_END = System.lineSeparator().getBytes(UTF_8);

    private final List<LineQueue> queues;
    private final LongConsumer lost;
    /** It has no name, so nobody can change its level. */
    private final Logger embedded = Logger.getAnonymousLogger();

    public AuditOutput(List<OutputStream> outputs, LongConsumer lost) {
        this.lost = lost;
        // The numbers of the lines show what was dropped.
        queues = outputs.stream()
                .map(out -> new LineQueue(new CountedWrites(out), dropped -> new byte[0]))
                .toList();
        embedded.setParent(Logger.getLogger(LOGGER));
        embedded.setLevel(Level.ALL);
    }

    /**
     * Opens the outputs of this process.
     *
     * @param lost counts a line once for each output that does not get it
     */
    public static AuditOutput open(LongConsumer lost) {
        return new AuditOutput(Logging.outputsWith("audit.log"), lost);
    }

    /**
     * Never waits for an output.
     *
     * @param json one object. The control characters that JSON allows in it are escaped
     * @return the bytes of the line
     */
    public int write(String json, QueueShare share) {
        var line = LineFormatter.visible(json);
        var bytes = (line + System.lineSeparator()).getBytes(UTF_8);
        if (queues.isEmpty()) {
            var entry = new LogRecord(Level.INFO, line);
            entry.setLoggerName(LOGGER);
            embedded.log(entry);
        }
        for (var queue : queues) {
            if (!queue.addWithin(bytes, share.bytes)) {
                lost.accept(1);
            }
        }
        return bytes.length;
    }

    /** Waits for the queued lines, but not for an output that has stalled. */
    @Override
    public void close() {
        queues.forEach(queue -> queue.awaitWritten(FLUSH_TIMEOUT_MS));
    }

    /** Writes batches of lines, and counts those that fail, as on a full disk. */
    private final class CountedWrites implements Consumer<byte[]> {
        private final OutputStream out;
        private boolean mayEndInsideLine;

        CountedWrites(OutputStream out) {
            this.out = out;
        }

        @Override
        public void accept(byte[] lines) {
            synchronized (out) {
                try {
                    if (mayEndInsideLine) {
                        out.write(LINE_END);
                    }
                    out.write(lines);
                    mayEndInsideLine = false;
                } catch (IOException e) {
                    mayEndInsideLine = true;
                    lost.accept(new String(lines, UTF_8).lines().count());
                }
            }
        }
    }
}
