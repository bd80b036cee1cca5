package io.barnabas.broker.tool.command;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.stream.Collectors;

import io.barnabas.broker.client.TopicWriter;
import io.barnabas.broker.tool.terminal.Progress;
import io.barnabas.broker.tool.terminal.RecordLines;
import io.barnabas.protocol.record.Compression;
import joptsimple.OptionParser;

/** {@code barnabas produce}: writes each line of a text as a record. */
final class ProduceCommand {
    private static final String KEY_SEPARATOR = "key-separator";
    private static final String PARTITION = "partition";
    private static final String COMPRESSION = "compression";
    private static final int BATCH_BYTES = 64 << 10;

    static final Command PRODUCE = new Command(
            "produce",
            "TOPIC [FILE]",
            "Writes each line of FILE, or of the standard input, to a topic as a record.",
            ProduceCommand::options,
            ProduceCommand::produce);

    private ProduceCommand() {}

    private static void options(OptionParser parser) {
        parser.accepts(KEY_SEPARATOR, "the text between key and value in each line; without it, records have no key")
                .withRequiredArg()
                .describedAs("TEXT");
        parser.accepts(PARTITION, "the partition of all records; without it, the key determines the partition")
                .withRequiredArg()
                .describedAs("N");
        parser.accepts(COMPRESSION, "one of " + codecs()).withRequiredArg().describedAs("CODEC");
    }

    private static String codecs() {
        return Arrays.stream(Compression.values()).map(Compression::configName).collect(Collectors.joining(", "));
    }

    private static Compression compression(String name) {
        return Arrays.stream(Compression.values())
                .filter(codec -> codec.configName().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException("There is no codec " + name + ". Use one of " + codecs() + "."));
    }

    private static void produce(Call call) throws IOException {
        var settings = new TopicWriter.Settings(
                TopicWriter.ACKS_ALL,
                call.value(COMPRESSION).map(ProduceCommand::compression).orElse(Compression.NONE),
                call.number(PARTITION).orElse(TopicWriter.ANY_PARTITION),
                BATCH_BYTES);
        String topic = call.words().get(0);
        boolean fromFile = call.words().size() > 1;
        try (InputStream in = fromFile
                ? new FileInputStream(call.words().get(1))
                : call.streams().in()) {
            var writer = new TopicWriter(call.client(), call.topics(), topic, settings);
            if (!fromFile && System.console() != null) {
                call.streams().err().println("Each line becomes a record. Ctrl-D ends the input.");
            }
            var format = RecordLines.Format.of(call.value(KEY_SEPARATOR).orElse(null));
            copy(new RecordLines(in, format), writer, new Progress(call.streams()));
            long count = writer.acknowledged();
            call.streams()
                    .err()
                    .println("Wrote " + count + (count == 1 ? " record" : " records") + " to " + topic + ".");
        }
    }

    private static void copy(RecordLines lines, TopicWriter writer, Progress progress) throws IOException {
        try {
            for (var line = lines.next(); line != null; line = lines.next()) {
                writer.add(line.key(), line.value(), line.headers());
                if (!lines.ready()) {
                    // There is no more input at the moment. Send the records now, so that they do not wait for the next
                    // line.
                    writer.flush();
                }
                progress.at(writer.acknowledged());
            }
        } finally {
            // If a line is invalid, the lines before it must still be written.
            writer.flush();
            progress.end();
        }
    }
}
