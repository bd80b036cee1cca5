package io.barnabas.broker.security.sasl.kerberos;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.client.security.SettingsException;

/** Turns a Kerberos principal into the name of a user. The first rule that fits decides. Immutable. */
final class NameRules {
    static final String KEY = "sasl.kerberos.principal.to.local.rules";

    private static final Pattern PRINCIPAL = Pattern.compile("([^/@]*)(?:/([^/@]*))?@([^/@]*)");
    private static final Pattern PARAMETER = Pattern.compile("\\$(\\d*)");
    private static final Pattern RULE = Pattern.compile("RULE:\\[(?<parts>\\d{1,9}):(?<format>[^]]*)]"
            + "(?:\\((?<filter>[^)]*)\\))?(?:s/(?<from>[^/]*)/(?<to>[^/]*)/(?<all>g)?)?/?(?<case>[LU])?");

    private final List<Rule> rules;

    private interface Rule {
        /** Gets the realm and then the parts of the name, which are $0, $1 and $2 in a rule. */
        Optional<String> apply(List<String> parameters);
    }

    /** @param realm the one whose principals DEFAULT accepts */
    NameRules(SecuritySettings settings, String realm) {
        rules = settings.list(KEY, "DEFAULT").stream()
                .map(text -> text.equals("DEFAULT") ? ownRealm(realm) : parse(settings.nameOf(KEY), text))
                .toList();
    }

    private static Rule ownRealm(String realm) {
        return parameters -> parameters.get(0).equals(realm) ? Optional.of(parameters.get(1)) : Optional.empty();
    }

    private static Rule parse(String key, String text) {
        var rule = RULE.matcher(text);
        var problem = key + " has the rule " + text + ", ";
        if (!rule.matches()) {
            throw new SettingsException(
                    problem + "which is neither DEFAULT nor of the form RULE:[2:$1@$0](regex)s/regex/text/g/L.");
        }
        int parts = Integer.parseInt(rule.group("parts"));
        var format = rule.group("format");
        if (!PARAMETER.matcher(format).results().allMatch(found -> isParameter(found.group(1), parts))) {
            throw new SettingsException(problem + "which can only use $0 to $" + parts + " between its brackets.");
        }
        try {
            var filter = Pattern.compile(rule.group("filter") == null ? "(?s).*" : rule.group("filter"));
            var change = substitution(rule).andThen(letterCase(rule.group("case")));
            return parameters -> Optional.of(parameters)
                    .filter(all -> all.size() == parts + 1)
                    .map(all -> fill(format, all))
                    .filter(filter.asMatchPredicate())
                    .map(change);
        } catch (IllegalArgumentException e) {
            throw new SettingsException(problem + "whose regular expression is not valid.", e);
        }
    }

    private static boolean isParameter(String digits, int parts) {
        return digits.matches("\\d{1,9}") && Integer.parseInt(digits) <= parts;
    }

    private static String fill(String format, List<String> parameters) {
        return PARAMETER
                .matcher(format)
                .replaceAll(found -> Matcher.quoteReplacement(parameters.get(Integer.parseInt(found.group(1)))));
    }

    private static UnaryOperator<String> substitution(Matcher rule) {
        if (rule.group("from") == null) {
            return name -> name;
        }
        var from = Pattern.compile(rule.group("from"));
        var to = rule.group("to");
        return rule.group("all") == null
                ? name -> from.matcher(name).replaceFirst(to)
                : name -> from.matcher(name).replaceAll(to);
    }

    private static UnaryOperator<String> letterCase(String flag) {
        if (flag == null) {
            return name -> name;
        }
        return flag.equals("L") ? name -> name.toLowerCase(Locale.ROOT) : name -> name.toUpperCase(Locale.ROOT);
    }

    /** Empty if no rule fits, or if the rule leaves no name or one with a slash or an at sign. */
    Optional<String> userOf(String principal) {
        var name = PRINCIPAL.matcher(principal);
        if (!name.matches()) {
            return Optional.empty();
        }
        var parameters = name.group(2) == null
                ? List.of(name.group(3), name.group(1))
                : List.of(name.group(3), name.group(1), name.group(2));
        return rules.stream()
                .flatMap(rule -> rule.apply(parameters).stream())
                .findFirst()
                .filter(user -> user.matches("[^/@]+"));
    }
}
