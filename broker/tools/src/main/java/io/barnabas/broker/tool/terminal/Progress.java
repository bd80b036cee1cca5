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
            show(String.format("%,d records ...", count));
        }
    }

    /** Overwrites the line at once, if a person watches it. The text must be the program's own. */
    public void show(String line) {
        if (watched) {
            width = Math.max(width, line.length());
            to.print("\r" + line + " ".repeat(width - line.length()));
            to.flush();
        }
    }

    /** Clears the line. */
    public void end() {
        if (width > 0) {
            to.print("\r" + " ".repeat(width) + "\r");
            width = 0;
            to.flush();
        }
    }
}
