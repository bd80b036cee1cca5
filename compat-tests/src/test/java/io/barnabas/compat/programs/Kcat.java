package io.barnabas.compat.programs;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Finds kcat, a client based on librdkafka, on this machine. */
public final class Kcat {
    public static final Path PATH = Path.of("/usr/bin/kcat");

    private Kcat() {}

    public static boolean present() {
        return Files.isExecutable(PATH);
    }

    /** The command line of a group member that prints the value of each record on a line. */
    static List<String> member(String bootstrapServers, String group, String topic) {
        return List.of(
                PATH.toString(),
                "-q",
                "-u",
                "-b",
                bootstrapServers,
                "-f",
                "%s\\n",
                "-X",
                "auto.offset.reset=earliest",
                "-X",
                "session.timeout.ms=10000",
                "-X",
                "heartbeat.interval.ms=200",
                "-G",
                group,
                topic);
    }
}
