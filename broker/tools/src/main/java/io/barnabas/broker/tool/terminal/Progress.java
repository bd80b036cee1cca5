package io.barnabas.broker.tool.terminal;

import java.io.PrintStream;

/** Shows the progress of a long operation every second, in one line that is overwritten. */
public final class Progress {
    private static final long INTERVAL_NS = 1_000_000_000;

    private final PrintStream to;
    private final boolean watched;
    private long next = System.nanoTime() + INTERVAL_NS;
    private int width;

    public Progress(Streams streams) {
        to = EscapingStream.unwrap(streams.err());
        watched = streams.progress();
    }

    /** @param count how many records were handled so far */
    public void at(long count) {
        if (watched && System.nanoTime() - next >= 0) {
            next = System.nanoTime() + INTERVAL_NS;
            String line = String.format("%,d records ...", count);
            width = Math.max(width, line.length());
            to.print("\r" + line);
            to.flush();
        }
    }

    /** Clears the line. */
    public void end() {
        if (width > 0) {
            to.print("\r" + " ".repeat(width) + "\r");
            to.flush();
        }
    }
}
