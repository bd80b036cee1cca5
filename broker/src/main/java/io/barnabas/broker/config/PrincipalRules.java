package io.barnabas.broker.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

import io.barnabas.broker.client.security.SettingsException;

/**
 * The rules of {@code ssl.principal.mapping.rules}, which turn the distinguished name of a certificate into the name of
 * a user. Immutable.
 */
public final class PrincipalRules {
    private static final String PART = "((?:[^\\\\/]++|\\\\.)*+)";
    private static final Pattern NEXT =
            Pattern.compile("\\G\\s*(?:(DEFAULT)|RULE:" + PART + "/" + PART + "/([LU]?))?\\s*(?:,|$)");

    private static final Pattern ESCAPE_OR_GROUP = Pattern.compile("\\\\.|\\$(\\d)");

    private final List<Rule> rules;

    private PrincipalRules(List<Rule> rules) {
        this.rules = rules;
    }

    /**
     * Reads the rules.
     *
     * @param key the config key that has them
     * @throws SettingsException if they are malformed
     */
    public static PrincipalRules parse(String text, String key) {
        var rules = new ArrayList<Rule>();
        var next = NEXT.matcher(text);
        for (int end = 0; end < text.length(); end = next.end()) {
            if (!next.find()) {
                throw new SettingsException(
                        key + " cannot be read from \"" + text.substring(end).trim()
                                + "\" on. A rule is DEFAULT or RULE:pattern/replacement/, which L or U may follow.");
            }
            if (next.group(1) != null) {
                rules.add(new Rule(Pattern.compile("(?s)^.*"), "$0", ""));
            } else if (next.group(2) != null) {
                rules.add(rule(next.group(2), next.group(3), next.group(4), key));
            }
        }
        return new PrincipalRules(List.copyOf(rules));
    }

    private static Rule rule(String regex, String replacement, String letterCase, String key) {
        Pattern pattern;
        try {
            pattern = Pattern.compile(regex);
        } catch (PatternSyntaxException e) {
            throw new SettingsException(
                    key + " has a malformed pattern, " + regex + ": " + e.getDescription() + ".", e);
        }
        // Kafka takes a reference to a group that the pattern does not have as text.
        int groups = pattern.matcher("").groupCount();
        var escaped = ESCAPE_OR_GROUP.matcher(replacement).replaceAll(found -> {
            boolean isText = found.group(1) != null && groups > 0 && Integer.parseInt(found.group(1)) > groups;
            return isText ? "\\\\$0" : "$0";
        });
        return new Rule(pattern, escaped, letterCase);
    }

    /**
     * The user's name by the first rule that matches all of a distinguished name; empty if none does, or if its
     * replacement names a group that does not exist.
     */
    public Optional<String> userOf(String distinguishedName) {
        return rules.stream()
                .filter(rule -> rule.pattern().matcher(distinguishedName).matches())
                .findFirst()
                .flatMap(rule -> rule.apply(distinguishedName));
    }

    private record Rule(Pattern pattern, String replacement, String letterCase) {
        Optional<String> apply(String distinguishedName) {
            String name;
            try {
                name = pattern.matcher(distinguishedName).replaceAll(replacement);
            } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
                return Optional.empty();
            }
            return Optional.of(
                    switch (letterCase) {
                        case "L" -> name.toLowerCase(Locale.ROOT);
                        case "U" -> name.toUpperCase(Locale.ROOT);
                        default -> name;
                    });
        }
    }
}
