package io.barnabas.compat.transactions;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.compat.programs.ChildProcess;

/** A program of Kafka Connect in a JVM of its own. Maven copies Connect's version of Kafka's jars to {@code target/connect}. */
public enum ConnectProgram {
    WORKER("org.apache.kafka.connect.cli.ConnectDistributed"),
    STANDALONE("org.apache.kafka.connect.cli.ConnectStandalone"),
    MIRROR_MAKER("org.apache.kafka.connect.mirror.MirrorMaker");

    private static final Path JARS = Path.of("target", "connect").toAbsolutePath();
    private static final String KAFKAS_FOLDER =
            Path.of("org", "apache", "kafka").toString();

    private final String mainClass;

    ConnectProgram(String mainClass) {
        this.mainClass = mainClass;
    }

    /** @param folder for the configuration and output files, whose names begin with {@code name} */
    ChildProcess start(Path folder, String name, Map<String, String> settings) throws IOException {
        return start(folder, name, settings, List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    }

    public ChildProcess start(Path folder, String name, Map<String, String> settings, List<String> jvmOptions)
            throws IOException {
        var file = folder.resolve(name + ".properties");
        Files.write(
                file,
                new TreeMap<>(settings)
                        .entrySet().stream().map(Object::toString).toList());
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(jvmOptions);
        command.addAll(List.of("-cp", classPath(), mainClass, file.toString()));
        return ChildProcess.start(folder, name, null, command);
    }

    private static String classPath() throws IOException {
        return jars().stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }

    /** The other libraries, such as the web server, are those of this class path. */
    public static List<Path> jars() throws IOException {
        try (var jars = Files.list(JARS)) {
            var libraries = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                    .filter(entry -> entry.endsWith(".jar") && !entry.contains(KAFKAS_FOLDER));
            return Stream.concat(jars.sorted(), libraries.map(Path::of)).toList();
        }
    }
}
