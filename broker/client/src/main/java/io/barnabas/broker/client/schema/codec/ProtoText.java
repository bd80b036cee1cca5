package io.barnabas.broker.client.schema.codec;

import java.util.regex.Pattern;

/** Wire's parser copies a comment once for each of its lines, and a name once for each message inside it. */
final class ProtoText {
    private static final Pattern TOKEN = Pattern.compile(
            "(?<comment>//[^\n]*+|/\\*.*?(?:\\*/|\\z))"
                    + "|\"(?:[^\"\\\\]++|\\\\.)*+\"?|'(?:[^'\\\\]++|\\\\.)*+'?|(?<word>[\\w.-]++)|[{}]",
            Pattern.DOTALL);

    private ProtoText() {}

    /** Leaves the comments out, but keeps their lines. Refuses long names and deep nesting. */
    static String forParser(String text) {
        var result = new StringBuilder();
        var tokens = TOKEN.matcher(text);
        int depth = 0;
        while (tokens.find()) {
            var token = tokens.group();
            if (tokens.start("comment") >= 0) {
                tokens.appendReplacement(result, " " + token.replaceAll("[^\n]+", ""));
            } else if (tokens.start("word") >= 0 && token.length() > NameBudget.MAX_NAME_CHARS) {
                throw NameBudget.exceeded();
            } else if (token.equals("}")) {
                depth--;
            } else if (token.equals("{") && ++depth > JsonOutput.MAX_DEPTH) {
                throw new IllegalArgumentException("it is nested too deeply");
            }
        }
        return tokens.appendTail(result).toString();
    }
}
