package io.barnabas.compat.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The text of a file of {@link KafkaAnswers}. Each answer begins with {@code >} and its further lines with {@code |}, so
 * that a diff is readable. Characters that editors or git might change are written as {@code %XXXX}.
 */
final class AnswerFile {
    private static final Pattern UNSAFE = Pattern.compile("[^\\n -$&-~]");
    private static final Pattern ESCAPED = Pattern.compile("%([0-9a-f]{4})");

    private AnswerFile() {}

    static String format(List<String> answers) {
        var text = new StringBuilder();
        for (var answer : answers) {
            var safe = UNSAFE.matcher(answer).replaceAll(found -> escape(found.group()));
            text.append('>').append(safe.replace("\n", "\n|")).append('\n');
        }
        return text.toString();
    }

    private static String escape(String characters) {
        var escaped = new StringBuilder();
        characters.chars().forEach(character -> escaped.append("%%%04x".formatted(character)));
        return escaped.toString();
    }

    static List<String> parse(String text) {
        var answers = new ArrayList<String>();
        for (var line : text.lines().toList()) {
            if (line.startsWith(">")) {
                answers.add(unescape(line));
            } else if (line.startsWith("|") && !answers.isEmpty()) {
                answers.add(answers.remove(answers.size() - 1) + "\n" + unescape(line));
            } else {
                throw new IllegalArgumentException("bin/record-kafka has not written this line: " + line);
            }
        }
        return answers;
    }

    private static String unescape(String line) {
        return ESCAPED.matcher(line.substring(1))
                .replaceAll(
                        found -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(found.group(1), 16))));
    }
}
