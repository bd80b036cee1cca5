package io.barnabas.compat.clients;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs a program in a JVM of its own with another version of {@code kafka-clients}. The compression libraries and the
 * logger are those of this class path.
 */
public final class OtherClient {
    /** The folder to which Maven copies the clients. */
    static final Path FOLDER = Path.of("target", "clients").toAbsolutePath();

    private OtherClient() {}

    /** @param version one of the versions that Maven copies, such as 2.8.2 */
    public static Path jar(String version) {
        return FOLDER.resolve("kafka-clients-" + version + ".jar");
    }

    /** Returns the command line of the program. Its arguments can be added. */
    public static List<String> command(Path jar, Class<?> program) {
        var classPath = Stream.concat(Stream.of(jar), entries().filter(entry -> !isClient(entry)))
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath,
                program.getName());
    }

    /** The jar on this class path. */
    public static Path current() {
        return entries().filter(OtherClient::isClient).findFirst().orElseThrow();
    }

    private static Stream<Path> entries() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(Path::of);
    }

    private static boolean isClient(Path entry) {
        return entry.getFileName().toString().startsWith("kafka-clients-");
    }
}
