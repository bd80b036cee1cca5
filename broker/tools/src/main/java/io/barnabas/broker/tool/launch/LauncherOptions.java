package io.barnabas.broker.tool.launch;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.barnabas.broker.text.Spelling;
import joptsimple.OptionParser;
import joptsimple.OptionSet;

/** The arguments of a command. Options must be spelled exactly, as bin/barnabas reads them for a start. */
public final class LauncherOptions {
    private static final List<String> HELP = List.of("--help", "-h");

    private final String command;
    private final OptionSet parsed;

    /**
     * Reads the words after the name of a command.
     *
     * @param withValue the options that take a value, with their dashes
     * @param flags the other options
     */
    public LauncherOptions(String command, List<String> words, List<String> withValue, List<String> flags) {
        this.command = command;
        var known = Stream.of(withValue, flags, HELP).flatMap(List::stream).toList();
        for (var rest = words.iterator(); rest.hasNext(); ) {
            var word = rest.next();
            var option = word.split("=", 2)[0];
            if (withValue.contains(word)) {
                if (!rest.hasNext()) {
                    throw wrong(word + " needs a value after it, but there is nothing.");
                }
                rest.next();
            } else if (word.startsWith("-") && !known.contains(word) && !withValue.contains(option)) {
                throw wrong("There is no option " + word + "." + Spelling.suggestion(option, known));
            }
        }
        var parser = new OptionParser(false);
        known.forEach(option -> parser.accepts(name(option)));
        withValue.forEach(option -> parser.accepts(name(option)).withRequiredArg());
        parsed = parser.parse(words.toArray(String[]::new));
    }

    private static String name(String option) {
        return option.replaceFirst("^-+", "");
    }

    public boolean wantsHelp() {
        return HELP.stream().anyMatch(this::has);
    }

    public boolean has(String option) {
        return parsed.has(name(option));
    }

    public List<String> values(String option) {
        return parsed.valuesOf(name(option)).stream().map(String::valueOf).toList();
    }

    /** The last value of an option, unless it is empty. */
    public Optional<String> value(String option) {
        return values(option).stream().reduce((earlier, later) -> later).filter(value -> !value.isEmpty());
    }

    /** The value of --port. */
    public Optional<Integer> port(int lowest) {
        return value("--port").map(text -> {
            if (!text.matches("[0-9]{1,5}") || Integer.parseInt(text) < lowest || Integer.parseInt(text) > 65_535) {
                throw wrong("--port needs a number from " + lowest + " to 65535, not " + text + ".");
            }
            return Integer.valueOf(text);
        });
    }

    /** The only word that is no option, such as a "node". */
    public Optional<String> word(String what) {
        var words = parsed.nonOptionArguments().stream()
                .map(String::valueOf)
                .filter(word -> !word.isEmpty())
                .toList();
        if (words.size() > 1) {
            throw wrong("There can be one " + what + ", but there are " + words.get(0) + " and " + words.get(1) + ".");
        }
        return words.stream().findFirst();
    }

    public CommandRefusedException wrong(String sentence) {
        return HelpTexts.wrongCall(command, sentence);
    }
}
