package io.barnabas.broker.tool.process;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The words with which the JVM of a broker was started.
 *
 * @param file the configuration file, which may be relative
 */
record CommandLine(List<String> jvmOptions, String file, Map<String, String> overrides) {
    /** Kafka's main class, which is also ours, and that of our first release. */
    private static final Set<String> MAIN_CLASSES = Set.of("kafka.Kafka", "io.barnabas.broker.Main");

    private static final Pattern OPTION_BEFORE_VALUE = Pattern.compile("-cp|-classpath|-p|--[a-z-]+");

    /** Reads the words of a process, beginning with its program; empty if it is no broker. */
    static Optional<CommandLine> parse(List<String> words) {
        if (words.isEmpty() || !words.get(0).endsWith("java")) {
            return Optional.empty();
        }
        for (int i = 1; i + 1 < words.size(); i++) {
            var word = words.get(i);
            if (MAIN_CLASSES.contains(word)) {
                var overrides = words.subList(i + 2, words.size()).stream()
                        .map(argument -> argument.replaceFirst("^--override=", ""))
                        .toList();
                return Optional.of(
                        new CommandLine(words.subList(1, i), words.get(i + 1), NodeSettings.overrides(overrides)));
            }
            if (!word.startsWith("-")
                    && !word.startsWith("@")
                    && !OPTION_BEFORE_VALUE.matcher(words.get(i - 1)).matches()) {
                // This is another main class.
                break;
            }
        }
        return Optional.empty();
    }

    static Optional<CommandLine> of(ProcessHandle process) {
        try {
            // The JDK reads only the first 4 KiB on Linux, and the class path alone may be longer.
            var line = Files.readAllBytes(Path.of("/proc", Long.toString(process.pid()), "cmdline"));
            return parse(
                    List.of(new String(line, Charset.forName(System.getProperty("native.encoding"))).split("\0", -1)));
        } catch (IOException endedOrNotLinux) {
            var info = process.info();
            return parse(Stream.concat(
                            info.command().stream(), info.arguments().stream().flatMap(Stream::of))
                    .toList());
        }
    }
}
