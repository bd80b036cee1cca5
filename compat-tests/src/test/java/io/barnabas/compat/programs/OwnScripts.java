package io.barnabas.compat.programs;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Set;

import io.barnabas.broker.tool.script.Scripts;
import io.barnabas.broker.tool.terminal.Streams;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Runs Barnabas's own versions of Kafka's scripts inside the JVM of the test. */
final class OwnScripts {
    private static final Set<Program> ALL = Set.of(
            Program.TOPICS,
            Program.BROKER_API_VERSIONS,
            Program.CONSOLE_PRODUCER,
            Program.CONSOLE_CONSUMER,
            Program.CONSUMER_GROUPS,
            Program.CONFIGS,
            Program.ACLS,
            Program.CLUSTER,
            Program.METADATA_QUORUM,
            Program.GET_OFFSETS);

    private OwnScripts() {}

    static boolean have(Program program) {
        return ALL.contains(program);
    }

    static Outcome run(Program program, String input, List<String> arguments) {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        var streams = new Streams(
                new ByteArrayInputStream(input.getBytes(UTF_8)),
                new PrintStream(out, false, UTF_8),
                new PrintStream(err, true, UTF_8),
                false);
        int status = Scripts.run(program.script(), arguments, streams);
        return new Outcome(status, out.toString(UTF_8), err.toString(UTF_8));
    }
}
