package io.barnabas.broker.plugin;

import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** A plugin cannot be loaded, has thrown, or has too much to do. The message is for the operator, not for a client. */
public final class PluginException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public PluginException(String sentence) {
        super(sentence);
    }

    public PluginException(String sentence, Throwable thrown) {
        super(sentence, thrown);
    }

    /** What the plugin has thrown, if it is of the class with this name or of a subclass. */
    public Optional<Throwable> thrown(String className) {
        return Optional.ofNullable(getCause())
                .filter(thrown -> Stream.<Class<?>>iterate(thrown.getClass(), Objects::nonNull, Class::getSuperclass)
                        .anyMatch(type -> type.getName().equals(className)));
    }

    static PluginException of(String action, Throwable thrown) {
        var reason = MissingClasses.explain(thrown)
                .orElseGet(() -> thrown + (thrown.getCause() == null ? "" : ", because of " + thrown.getCause()));
        return new PluginException(action + " failed: " + reason, thrown);
    }
}
