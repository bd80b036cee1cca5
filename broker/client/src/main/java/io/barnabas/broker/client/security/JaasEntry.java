package io.barnabas.broker.client.security;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A login module with its options.
 *
 * @param module the name of a class, which is never loaded
 */
public record JaasEntry(String module, Map<String, String> options) {
    public JaasEntry {
        options = Map.copyOf(options);
    }

    /** The value as it stands there, because blanks can belong to a password. */
    public Optional<String> option(String name) {
        return Optional.ofNullable(options.get(name));
    }

    /** The value without blanks around it. Empty if the option is not set or has no value. */
    public Optional<String> text(String name) {
        return option(name).map(String::trim).filter(text -> !text.isEmpty());
    }

    /** The options whose names begin with a prefix, such as {@code user_}, by the rest of their names. */
    public Map<String, String> optionsAfter(String prefix) {
        var found = new HashMap<String, String>();
        options.forEach((name, value) -> {
            if (name.startsWith(prefix)) {
                found.put(name.substring(prefix.length()), value);
            }
        });
        return found;
    }

    @Override
    public String toString() {
        return module + " with " + options.size() + " options";
    }
}
