package io.barnabas.broker.tool.command;

import java.io.PrintStream;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.text.Json;
import io.barnabas.broker.text.TerminalEscapes;
import io.barnabas.broker.tool.mirror.CommandOutput;
import io.barnabas.broker.tool.terminal.Progress;
import io.barnabas.broker.tool.terminal.Streams;

/** Prints for the commands of a migration. With JSON, the standard output has nothing but one object for each result. */
final class MirrorOutput implements CommandOutput, AutoCloseable {
    private final Streams streams;
    private final boolean wantsJson;
    private final Progress progress;

    MirrorOutput(Streams streams, boolean wantsJson) {
        this.streams = streams;
        this.wantsJson = wantsJson;
        progress = new Progress(streams);
    }

    @Override
    public void say(String sentence) {
        print(wantsJson ? streams.err() : streams.out(), sentence);
    }

    @Override
    public void warn(String sentence) {
        print(streams.err(), "WARN " + sentence);
    }

    @Override
    public void progress(String line) {
        progress.show(TerminalEscapes.name(line));
    }

    @Override
    public void result(Map<String, Object> json, List<String> lines) {
        if (wantsJson) {
            var text = new StringBuilder();
            Json.write(json, text);
            print(streams.out(), text.toString());
        } else {
            lines.forEach(line -> print(streams.out(), line));
        }
    }

    private void print(PrintStream to, String line) {
        progress.end();
        // The name of a group must not look like a line of its own.
        to.println(TerminalEscapes.name(line));
        to.flush();
    }

    @Override
    public void close() {
        progress.end();
    }
}
