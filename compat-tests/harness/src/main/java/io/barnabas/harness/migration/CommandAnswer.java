package io.barnabas.harness.migration;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The exit code of a command, and all that it has printed. */
public record CommandAnswer(int code, String text) {
    private static final Pattern FLAG = Pattern.compile("--accept ([a-z-]+)");

    /** The lines that offer {@code --accept}, by its value. */
    public Map<String, List<String>> risks() {
        var risks = new TreeMap<String, List<String>>();
        text.lines()
                .forEach(line -> risksIn(line).forEach(risk -> risks.computeIfAbsent(risk, first -> new ArrayList<>())
                        .add(line)));
        return risks;
    }

    static List<String> risksIn(String line) {
        return FLAG.matcher(line).results().map(flag -> flag.group(1)).toList();
    }
}
