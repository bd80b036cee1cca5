package io.barnabas.broker.client.doctor;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.barnabas.broker.text.ShellSyntax;
import io.barnabas.broker.text.Table;

/**
 * A way to mend a finding.
 *
 * @param advice a sentence that also says what the remedy costs
 * @param words the unquoted arguments of {@code barnabas}; empty if no command can do it. They never confirm a loss
 */
public record Remedy(String advice, List<String> words) {
    public Remedy {
        // A terminal obeys a pasted control character even between quotes, and without it the name is another one.
        if (words.stream().anyMatch(word -> !Table.visible(word).equals(word))) {
            advice += " (The command is left out, because a name in it has invisible characters.)";
            words = List.of();
        }
    }

    public static Remedy run(String advice, String... words) {
        return new Remedy(advice, List.of(words));
    }

    /** A command about names that users have chosen, which may look like options. */
    static Remedy on(String advice, String command, List<String> names, String... options) {
        var parts = names.stream().anyMatch(name -> name.startsWith("-"))
                ? Stream.of(List.of(options), List.of("--"), names)
                : Stream.of(names, List.of(options));
        return new Remedy(
                advice,
                Stream.concat(Stream.of(command.split(" ")), parts.flatMap(List::stream))
                        .toList());
    }

    static Remedy setTopicConfig(String advice, String topic, String setting) {
        return on(advice, "config set topic", List.of(topic, setting));
    }

    public static Remedy byHand(String advice) {
        return new Remedy(advice, List.of());
    }

    /**
     * The line to paste into the shell of this program's launcher.
     *
     * @param clusterOptions the unquoted options that choose the cluster
     */
    public Optional<String> command(List<String> clusterOptions) {
        return command(clusterOptions, ShellSyntax.ofLauncher());
    }

    private Optional<String> command(List<String> clusterOptions, ShellSyntax shell) {
        var all = new ArrayList<>(words);
        // A name that begins with a dash follows "--", and no option can come after that.
        all.addAll(words.contains("--") ? words.indexOf("--") : words.size(), clusterOptions);
        var quoted = all.stream().flatMap(word -> quote(word, shell).stream()).toList();
        return words.isEmpty() || quoted.size() < all.size()
                ? Optional.empty()
                : Optional.of("barnabas " + String.join(" ", quoted));
    }

    private static Optional<String> quote(String word, ShellSyntax shell) {
        return shell == ShellSyntax.POSIX && word.matches("[\\w.-]+=[\\w.,-]*") ? Optional.of(word) : shell.quote(word);
    }

    /** The advice, which also says why a command is missing. */
    public String advice(List<String> clusterOptions, ShellSyntax shell) {
        return words.isEmpty() || command(clusterOptions, shell).isPresent()
                ? advice
                : advice + " (The command is left out, because a name in it cannot be quoted for every shell.)";
    }

    public Map<String, Object> json(List<String> clusterOptions, ShellSyntax shell) {
        var json = new LinkedHashMap<String, Object>();
        json.put("advice", advice(clusterOptions, shell));
        json.put("command", command(clusterOptions, shell).orElse(null));
        return json;
    }
}
