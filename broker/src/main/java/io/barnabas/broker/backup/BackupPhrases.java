package io.barnabas.broker.backup;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Words for plans and results. A cluster may have any number of topics and groups, but a message has a limit. */
final class BackupPhrases {
    private static final int MAX_NAMES = 10;
    private static final int MAX_SENTENCES = 10_000;
    private static final int MAX_CHARS = 2_000;

    private BackupPhrases() {}

    static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    static String names(Collection<?> all) {
        var first = all.stream().limit(MAX_NAMES).map(String::valueOf).collect(Collectors.joining(", "));
        return all.size() > MAX_NAMES ? first + " and " + (all.size() - MAX_NAMES) + " more" : first;
    }

    static List<String> shortened(Collection<String> all) {
        var first = all.stream()
                .limit(MAX_SENTENCES)
                .map(text -> text.length() > MAX_CHARS ? text.substring(0, MAX_CHARS) + " ..." : text);
        var rest = Stream.of("There are " + (all.size() - MAX_SENTENCES) + " more.")
                .filter(text -> all.size() > MAX_SENTENCES);
        return Stream.concat(first, rest).toList();
    }

    static String time(long timeMs) {
        return Instant.ofEpochMilli(timeMs).truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
