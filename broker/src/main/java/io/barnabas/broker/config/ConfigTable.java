package io.barnabas.broker.config;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

import io.barnabas.broker.text.Spelling;

/**
 * All config keys of one kind of resource, from {@code configs.tsv}. A row is parsed when it is first needed, because a
 * start needs only a few dozen of them. Any thread.
 */
public final class ConfigTable {

    /** Keys of server.properties. */
    public static final ConfigTable BROKER;
    /** Keys that exist only as dynamic broker configs. */
    public static final ConfigTable BROKER_DYNAMIC_ONLY;

    public static final ConfigTable TOPIC;
    public static final ConfigTable GROUP;
    public static final ConfigTable CLIENT_METRICS;

    static {
        var tables = load();
        BROKER = tables.get("broker");
        BROKER_DYNAMIC_ONLY = tables.get("broker-dynamic");
        TOPIC = tables.get("topic");
        GROUP = tables.get("group");
        CLIENT_METRICS = tables.get("client-metrics");
    }

    /** The rows by config name; the map does not change after loading. */
    private final Map<String, Row> rows = new HashMap<>();

    private static final class Row {
        private final String text;
        private volatile ConfigDefinition definition;

        Row(String text) {
            this.text = text;
        }

        ConfigDefinition definition() {
            var known = definition;
            if (known == null) {
                known = ConfigDefinition.of(text);
                definition = known;
            }
            return known;
        }
    }

    private ConfigTable() {}

    public Optional<ConfigDefinition> find(String name) {
        var row = rows.get(name);
        return row == null ? Optional.empty() : Optional.of(row.definition());
    }

    /** @throws IllegalArgumentException if there is no such key, which is a bug of the caller */
    public ConfigDefinition get(String name) {
        return find(name).orElseThrow(() -> new IllegalArgumentException("No such key: " + name));
    }

    public boolean contains(String name) {
        return rows.containsKey(name);
    }

    public Collection<String> names() {
        return new TreeSet<>(rows.keySet());
    }

    /** All definitions, by name. */
    public List<ConfigDefinition> all() {
        var all = new ArrayList<ConfigDefinition>(rows.size());
        for (var name : names()) {
            all.add(rows.get(name).definition());
        }
        return all;
    }

    /** The effect of a key; an unknown one has none. */
    public KeyEffect effectOf(String name) {
        var row = rows.get(name);
        return row == null ? KeyEffect.NONE : row.definition().effect();
    }

    /** The names of the keys that a node acts on. This parses all rows, so a start should not call it. */
    public Set<String> usedNames() {
        var names = new TreeSet<>(rows.keySet());
        names.removeIf(name -> !effectOf(name).isUsed());
        return names;
    }

    /** The known name that is most similar to a mistyped one. */
    public Optional<String> nearest(String name) {
        return Spelling.nearest(name, names());
    }

    private static Map<String, ConfigTable> load() {
        String text;
        try (var in = ConfigTable.class.getResourceAsStream("configs.tsv")) {
            text = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        var tables = new HashMap<String, ConfigTable>();
        for (int start = 0, end; start < text.length(); start = end + 1) {
            end = text.indexOf('\n', start);
            if (text.charAt(start) == '#') {
                continue;
            }
            var afterScope = text.indexOf('\t', start);
            var afterName = text.indexOf('\t', afterScope + 1);
            tables.computeIfAbsent(text.substring(start, afterScope), scope -> new ConfigTable())
                    .rows
                    .put(text.substring(afterScope + 1, afterName), new Row(text.substring(afterScope + 1, end)));
        }
        return tables;
    }

    /** Finds a broker key for an append or subtraction. Kafka does not find its keys for run time only there. */
    public static Optional<ConfigDefinition> ofBrokerChange(String name) {
        return BROKER.find(name).or(() -> BROKER_DYNAMIC_ONLY.find(name).filter(ConfigDefinition::own));
    }
}
