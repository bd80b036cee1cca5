package io.barnabas.broker.tool.launch;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The help texts. They are files, so that bin/barnabas can print them before the first build. */
public final class HelpTexts {
    private static final String OVERVIEW = "barnabas";
    private static final Pattern LISTED = Pattern.compile("(?m)^  ([a-z-]+) ");

    private HelpTexts() {}

    /** The help of a command; the list of all commands if it has none here. */
    public static String of(String command) {
        try (var text =
                command.matches("[a-z-]+") ? HelpTexts.class.getResourceAsStream("help/" + command + ".txt") : null) {
            return text == null ? of(OVERVIEW) : new String(text.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The names of all commands. */
    public static List<String> commands() {
        return Stream.concat(LISTED.matcher(of(OVERVIEW)).results().map(found -> found.group(1)), Stream.of("help"))
                .toList();
    }

    /** Says what is wrong with the arguments of a command, and how to call it. */
    public static CommandRefusedException wrongCall(String command, String sentence) {
        return new CommandRefusedException(sentence + "\n"
                + of(command).lines().takeWhile(line -> !line.isEmpty()).collect(Collectors.joining("\n")));
    }
}
