package io.barnabas.broker.tool.script;

import io.barnabas.broker.client.connection.WaitDeadline;
import io.barnabas.broker.client.consumer.RecordSource;
import io.barnabas.broker.tool.terminal.Interruption;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.record.Record;
import io.barnabas.protocol.record.TimestampType;

/** Prints records until the maximum is reached, the timeout passes without a record, or the user stops the program. */
final class ConsoleLoop {
    private static final int WAIT_MS = 250;
    /** A new classic group waits 3 s for more members. That must not use up a short timeout. */
    private static final int JOIN_MS = 5_000;

    private final ScriptCall call;
    private final Formatter formatter;
    private final long max;
    private final long timeoutMs;
    private WaitDeadline timeout;
    private WaitDeadline joining;
    private long count;
    private boolean hasFailed;

    /** Prints a record, or throws {@link IllegalArgumentException} with a sentence if it cannot. */
    @FunctionalInterface
    interface Formatter {
        void print(TopicPartition partition, Record record, TimestampType type);
    }

    ConsoleLoop(ScriptCall call, Formatter formatter) {
        this.call = call;
        this.formatter = formatter;
        int given = call.number("max-messages").orElse(-1);
        max = given == -1 ? Long.MAX_VALUE : given;
        try {
            timeoutMs = call.value("timeout-ms")
                    .map(Long::parseLong)
                    .filter(ms -> ms >= 0)
                    .orElse(Long.MAX_VALUE);
        } catch (NumberFormatException e) {
            throw new UsageException("Cannot parse the argument of option timeout-ms");
        }
    }

    long count() {
        return count;
    }

    /** Whether the loop has ended at a record that could not be printed. */
    boolean hasFailed() {
        return hasFailed;
    }

    boolean isOver(RecordSource source, Interruption interruption) {
        return interruption.requested() || (timeout.hasPassed() && (!source.isJoining() || joining.hasPassed()));
    }

    void read(RecordSource source, Interruption interruption) {
        var clock = call.platform().clock(interruption::requested);
        timeout = clock.deadlineIn(timeoutMs);
        joining = clock.deadlineIn(JOIN_MS);
        while (count < max && !hasFailed && !isOver(source, interruption)) {
            long before = count;
            boolean hadBegun = source.hasBegun();
            source.poll(Math.max(1, timeout.leftMs(WAIT_MS)), this::accept);
            if (call.out().checkError()) {
                call.streams().err().println("Unable to write to standard out, closing consumer.");
                return;
            }
            if (count > before || source.hasBegun() != hadBegun) {
                timeout = clock.deadlineIn(timeoutMs);
            }
        }
    }

    private boolean accept(TopicPartition partition, Record record, TimestampType type) {
        if (count >= max || hasFailed) {
            return false;
        }
        count++;
        try {
            formatter.print(partition, record, type);
        } catch (IllegalArgumentException e) {
            hasFailed = !call.has("skip-message-on-error");
            call.streams()
                    .err()
                    .println("ERROR The record at offset " + record.offset() + " of " + partition
                            + " cannot be printed: " + e.getMessage());
        }
        return true;
    }
}
