package io.barnabas.broker.tool;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.util.List;

import io.barnabas.broker.tool.command.Commands;
import io.barnabas.broker.tool.script.Scripts;
import io.barnabas.broker.tool.terminal.StandardOutput;
import io.barnabas.broker.tool.terminal.Streams;
import io.barnabas.protocol.NativeLibraries;

/**
 * The program behind the commands of {@code bin/barnabas} that talk to brokers, such as "topic list", and behind Kafka's
 * script names, such as "kafka-topics".
 */
public final class Tools {
    private Tools() {}

    public static void main(String[] arguments) {
        var words = List.of(arguments);
        NativeLibraries.findPlace(List.of());
        var output = new StandardOutput(new FileOutputStream(FileDescriptor.out));
        var streams = Streams.writingTo(output);
        int code = Scripts.has(words.get(0))
                ? Scripts.run(words.get(0), words.subList(1, words.size()), streams)
                : Commands.run(words, streams);
        System.exit(output.exitCode(code, streams.err()));
    }
}
