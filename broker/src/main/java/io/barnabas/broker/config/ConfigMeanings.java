package io.barnabas.broker.config;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;

/** Says what the config keys mean, in the web UI and in the manual. */
public final class ConfigMeanings {
    private static final Properties MARKDOWN = read();
    private static final Pattern LINK = Pattern.compile("\\[([^]]*)]\\([^)]*\\)");
    private static final String NO_EFFECT = "A change has no effect on a running broker.";

    private ConfigMeanings() {}

    /**
     * Returns plain text.
     *
     * @param key of a topic or a broker, also with the prefix of a listener
     * @param isKnown false for a key that the broker only stores, as for a plugin
     */
    public static Optional<String> of(String key, boolean isKnown) {
        var name = Objects.requireNonNullElse(ConfigSynonyms.listenerBase(key), key);
        return markdown(name)
                .or(() -> topicKeyOf(name).flatMap(topicKey -> markdown(topicKey)
                        .map(text -> "The default of " + topicKey + ". " + text)))
                .map(text -> LINK.matcher(text).replaceAll("$1").replace("`", ""))
                .map(text -> EffectiveKeys.isIgnoredAtRunTime(key) ? text + " " + NO_EFFECT : text)
                .or(() -> isKnown && !EffectiveKeys.isEffectiveAtRunTime(key)
                        ? Optional.of(NO_EFFECT)
                        : Optional.empty());
    }

    static Optional<String> markdown(String key) {
        return Optional.ofNullable(MARKDOWN.getProperty(key));
    }

    /** The topic key whose first default a broker key is. */
    static Optional<String> topicKeyOf(String brokerKey) {
        return ConfigSynonyms.topicKeys(brokerKey).stream()
                .filter(topicKey ->
                        ConfigSynonyms.ofTopic(topicKey).indexOf(brokerKey) == 0 && MARKDOWN.containsKey(topicKey))
                .findFirst();
    }

    private static Properties read() {
        var file = new Properties();
        try (var in = ConfigMeanings.class.getResourceAsStream("config-meanings.properties")) {
            file.load(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return file;
    }
}
