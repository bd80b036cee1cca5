package io.barnabas.broker.tool.mirror;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

import io.barnabas.broker.text.Spelling;
import io.barnabas.protocol.message.DescribeMirrorResponse.MirrorTopic;

/** The topics that {@code --topics} names: a regular expression for whole names, in which a comma means "or". */
public final class TopicChoice {
    public static final TopicChoice ALL = new TopicChoice("", null);

    /** A comma, with the blanks around it, unless it is that of a repetition such as {1,3}. */
    private static final Pattern COMMA = Pattern.compile("\\s*,(?!\\d*})\\s*");

    private final String text;
    private final Pattern pattern;

    private TopicChoice(String text, Pattern pattern) {
        this.text = text;
        this.pattern = pattern;
    }

    /**
     * Reads what the user wrote.
     *
     * @param text null or empty for all topics
     * @throws IllegalArgumentException with a sentence for the user
     */
    public static TopicChoice of(String text) {
        if (text == null || text.isEmpty()) {
            return ALL;
        }
        try {
            return new TopicChoice(
                    text, Pattern.compile(COMMA.matcher(text.strip()).replaceAll("|")));
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException("--topics needs a regular expression, such as 'orders,logs-.*'. \""
                    + text + "\" is none: " + e.getDescription() + ".");
        }
    }

    public boolean matches(String topic) {
        return pattern == null || pattern.matcher(topic).matches();
    }

    /** A finding for each part that matches none of these topics, as after a typing error. */
    public List<MigrationFinding> unmatched(Collection<String> names) {
        return parts().stream()
                .filter(part -> names.stream().noneMatch(part.asMatchPredicate()))
                .map(Pattern::pattern)
                .map(part -> MigrationFinding.of(
                        MigrationRisk.UNCOPIED_TOPICS,
                        "--topics " + part,
                        "The part \"" + part + "\" of --topics matches no topic." + advice(part, names)))
                .toList();
    }

    /** The same for the topics of the mirror. */
    public List<MigrationFinding> unmatched(MirrorState state) {
        return unmatched(state.topics().stream().map(MirrorTopic::name).toList());
    }

    private List<Pattern> parts() {
        var parts = new ArrayList<Pattern>();
        var begun = "";
        for (var piece : isAll() ? new String[0] : pattern.pattern().split("\\|", -1)) {
            try {
                parts.add(Pattern.compile(begun + piece));
                begun = "";
            } catch (PatternSyntaxException insideBrackets) {
                begun += piece + "|";
            }
        }
        parts.removeIf(part -> part.pattern().isEmpty());
        return parts;
    }

    private static String advice(String part, Collection<String> names) {
        var stem = part.replaceFirst("\\.?\\*$", "");
        return part.equals(stem + "*")
                ? " It is a regular expression, so a prefix is written as \"" + stem + ".*\"."
                : Spelling.suggestion(stem, names);
    }

    public boolean isAll() {
        return pattern == null;
    }

    /** What the user wrote; empty for all topics. */
    public String text() {
        return text;
    }
}
