package io.barnabas.broker.client.security;

import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Set;

/**
 * Reads a value of {@code sasl.jaas.config}. Errors give positions and quote nothing: after a misplaced quotation mark,
 * any word can be a piece of a password.
 */
final class JaasSyntax {
    private static final Set<String> FLAGS = Set.of("required", "requisite", "sufficient", "optional");

    private final String key;
    private final StreamTokenizer words;

    private JaasSyntax(String key, String text) {
        this.key = key;
        // With Kafka's tokenizer, quotation marks, escapes and comments mean what they mean there.
        words = new StreamTokenizer(new StringReader(text));
        words.slashSlashComments(true);
        words.slashStarComments(true);
        "-_$".chars().forEach(c -> words.wordChars(c, c));
    }

    /** Reads the one login module in the value of this key. */
    static JaasEntry parse(String key, String text) {
        try {
            return new JaasSyntax(key, text).entry();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private JaasEntry entry() throws IOException {
        var module = word("does not begin with the name of a login module");
        var noFlag = "lacks required, requisite, sufficient or optional after the login module";
        if (!FLAGS.contains(word(noFlag).toLowerCase(Locale.ROOT))) {
            throw error(noFlag);
        }
        var options = new HashMap<String, String>();
        for (int position = 1; words.nextToken() != ';'; position++) {
            if (words.ttype == StreamTokenizer.TT_EOF) {
                throw error("does not end with a semicolon");
            }
            var name = words.sval;
            var broken = "has an error in or before option " + position;
            if (name == null || words.nextToken() != '=') {
                throw error(broken);
            }
            options.put(name, word(broken));
        }
        if (words.nextToken() != StreamTokenizer.TT_EOF) {
            throw error("goes on after the semicolon, but must have exactly one login module");
        }
        return new JaasEntry(module.trim(), options);
    }

    private String word(String ifMissing) throws IOException {
        words.nextToken();
        if (words.sval == null) {
            throw error(ifMissing);
        }
        return words.sval;
    }

    private SettingsException error(String problem) {
        return new SettingsException(key + " " + problem + ". The form is: MODULE required name=\"value\" ...;");
    }
}
