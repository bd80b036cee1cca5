package io.barnabas.broker.tool.terminal;

import java.io.IOException;
import java.io.PrintStream;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.stream.Collectors;

import joptsimple.HelpFormatter;
import joptsimple.OptionDescriptor;
import joptsimple.OptionParser;

/** Prints the options of a program, one per line, in alphabetical order. */
public final class Help implements HelpFormatter {
    private static final int DESCRIPTION_AT = 30;

    private Help() {}

    public static void print(OptionParser parser, PrintStream to) {
        parser.formatHelpWith(new Help());
        try {
            parser.printHelpOn(to);
        } catch (IOException e) {
            throw new IllegalStateException("A PrintStream throws no such exceptions", e);
        }
    }

    @Override
    public String format(Map<String, ? extends OptionDescriptor> options) {
        return new LinkedHashSet<>(options.values())
                .stream()
                        .filter(option -> !option.representsNonOptions())
                        .map(Help::line)
                        .collect(Collectors.joining());
    }

    private static String line(OptionDescriptor option) {
        String names = option.options().stream()
                .map(name -> (name.length() == 1 ? "-" : "--") + name)
                .collect(Collectors.joining(", "));
        String start = "  " + names + (option.acceptsArguments() ? " " + option.argumentDescription() : "");
        String gap = start.length() + 2 > DESCRIPTION_AT
                ? "\n" + " ".repeat(DESCRIPTION_AT)
                : " ".repeat(DESCRIPTION_AT - start.length());
        return start + (option.description().isEmpty() ? "" : gap + option.description()) + "\n";
    }
}
