package io.barnabas.compat.transactions;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

import io.barnabas.compat.programs.ChildProcess;
import io.barnabas.compat.programs.InThisJvm;

/** An instance of the {@link StreamsApplication} with the streams protocol, in a JVM that can be killed. */
final class StreamsProcess implements AutoCloseable {
    static final Map<String, String> SETTINGS = Map.of("group.protocol", "streams", "num.stream.threads", "1");

    private final String bootstrapServers;
    private final Path folder;
    private ChildProcess process;
    private int starts;

    StreamsProcess(String bootstrapServers, Path folder) {
        this.bootstrapServers = bootstrapServers;
        this.folder = folder;
    }

    /** Runs an instance. The arguments are the bootstrap servers and the folder for its state. */
    public static void main(String[] args) {
        InThisJvm.quiet();
        new StreamsApplication(args[0], Path.of(args[1]), new SplittableRandom(0), SETTINGS).join();
    }

    void start() throws IOException {
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), StreamsProcess.class.getName()));
        command.addAll(List.of(bootstrapServers, folder.resolve("state").toString()));
        process = ChildProcess.start(Files.createDirectories(folder), "start-" + ++starts, null, command);
    }

    /** Sends SIGKILL, so the instance neither ends its transaction nor leaves its group. */
    void kill() {
        if (process != null) {
            process.close();
        }
    }

    @Override
    public void close() {
        kill();
    }
}
