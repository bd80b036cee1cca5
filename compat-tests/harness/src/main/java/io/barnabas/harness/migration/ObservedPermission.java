package io.barnabas.harness.migration;

import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;

/** Something that a cluster has told a user that it may do. The operation and the type have Kafka's names. */
public record ObservedPermission(String user, String operation, String type, String resource) {
    /** Whether a sentence names both the user and the resource, if only by a pattern or in a shortened list. */
    boolean isNamedIn(String sentence) {
        var patterns = Pattern.compile(type.toLowerCase(Locale.ROOT).replace('_', '-') + "(?::([\\w.-]*)(\\*)?)?");
        boolean namesResource = sentence.contains(" and more")
                || patterns.matcher(sentence)
                        .results()
                        .anyMatch(found -> found.group(2) != null
                                ? resource.startsWith(found.group(1))
                                : resource.equals(Objects.requireNonNullElse(found.group(1), found.group())));
        return sentence.contains("every client")
                || (namesResource && (sentence.contains("User:" + user) || sentence.contains("anybody")));
    }

    @Override
    public String toString() {
        return operation + " on " + type + " " + resource + " for " + user;
    }
}
