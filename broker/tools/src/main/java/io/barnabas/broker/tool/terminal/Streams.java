package io.barnabas.broker.tool.terminal;

import java.io.BufferedOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The input and the outputs of a program.
 *
 * @param out buffered, so flush it when a reader may be waiting for the output
 * @param progress whether to show progress on the standard error, because a person watches it
 */
public record Streams(InputStream in, PrintStream out, PrintStream err, boolean progress) {
    private static final int BUFFER_BYTES = 1 << 16;

    /** The standard streams of this process, with this output. */
    public static Streams writingTo(OutputStream output) {
        var out = new BufferedOutputStream(output, BUFFER_BYTES);
        return new Streams(
                System.in, new PrintStream(out, false, UTF_8), System.err, Boolean.getBoolean("barnabas.progress"));
    }

    /** Whether the standard input and the standard error are a terminal, which a script may have too. */
    public boolean hasKeyboard() {
        return progress && !keyboard().equals("false");
    }

    /** Whether a person has surely typed the command at a terminal, so that a question stops no script. */
    public boolean canAsk() {
        return hasKeyboard() && (keyboard().equals("true") || JobControl.isTypedCommand());
    }

    /** The launchers set it to "if-typed" at a terminal. */
    private static String keyboard() {
        return System.getProperty("barnabas.keyboard", "false");
    }

    /** Returns streams whose output appears at once. */
    public Streams unbuffered() {
        return new Streams(in, new PrintStream(out, true, UTF_8), err, progress);
    }

    /**
     * Returns streams that escape control characters.
     *
     * @param printsRecords whether the standard output is for records, whose bytes must stay as they are
     */
    public Streams escaping(boolean printsRecords) {
        return new Streams(in, printsRecords ? out : new EscapingStream(out), new EscapingStream(err), progress);
    }
}
