package io.barnabas.broker.tool.script;

import java.io.IOException;
import java.io.StringReader;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Properties;

import io.barnabas.broker.tool.terminal.TextFile;
import joptsimple.OptionParser;

/** {@code kafka-configs.sh}. */
final class KafkaConfigs implements Script {
    @Override
    public void declare(OptionParser parser) {
        ScriptCall.declareServer(parser);
        ScriptCall.declareController(parser);
        ConfigEntity.declare(parser);
        parser.accepts("describe", "shows settings");
        parser.accepts("alter", "changes settings");
        parser.accepts("all", "also shows the defaults");
        parser.accepts("add-config", "KEY=VALUE,KEY=[VALUE,VALUE]")
                .withRequiredArg()
                .describedAs("CONFIGS");
        parser.accepts("add-config-file", "a properties file with settings")
                .withRequiredArg()
                .describedAs("FILE");
        parser.accepts("delete-config", "KEY,KEY")
                .withRequiredArg()
                .withValuesSeparatedBy(',')
                .describedAs("KEYS");
    }

    @Override
    public int run(ScriptCall call) throws IOException {
        if (call.has("describe") == call.has("alter")) {
            throw new UsageException("Command must include exactly one action: --describe, --alter");
        }
        call.exclude("describe", "add-config", "delete-config");
        var entities = ConfigEntity.of(call);
        var entity = entities.get(0);
        if (call.has("describe")) {
            if (entity.type().hasQuotas()) {
                new QuotaConfigs(call.client(), entities).describe(call.out());
            } else {
                new ResourceConfigs(call, entity).describe();
            }
            return 0;
        }
        var changes = changes(call);
        if (entity.type().hasQuotas()) {
            new QuotaConfigs(call.client(), entities).alter(changes);
        } else {
            new ResourceConfigs(call, entity).alter(changes);
        }
        call.out()
                .println("Completed updating "
                        + (entity.isDefault()
                                ? "default config for " + entity.type().plural() + " in the cluster."
                                : "config for " + entity.type().singular() + " "
                                        + entity.name().orElseThrow() + "."));
        return 0;
    }

    /** The new value of each key; null for one that is deleted. */
    private static Map<String, String> changes(ScriptCall call) throws IOException {
        Map<String, String> changes = new LinkedHashMap<>();
        if (call.has("add-config-file")) {
            changes.putAll(fromFile(call.value("add-config-file").orElseThrow()));
        }
        changes.putAll(added(call.value("add-config").orElse("")));
        for (var key : changes.keySet()) {
            if (!key.matches("[-$\\w.]+")) {
                throw new UsageException("Invalid character found for config key: " + key);
            }
        }
        for (var key : call.values("delete-config")) {
            if (changes.put(key.strip(), null) != null) {
                throw new UsageException(key.strip() + " cannot be added and deleted at once.");
            }
        }
        if (changes.isEmpty()) {
            throw new UsageException("--alter needs a setting in --add-config, --add-config-file or --delete-config.");
        }
        return changes;
    }

    private static Map<String, String> fromFile(String file) throws IOException {
        var properties = new Properties();
        try {
            properties.load(new StringReader(TextFile.read(file)));
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " is not a properties file: " + e.getMessage(), e);
        }
        Map<String, String> values = new LinkedHashMap<>();
        for (var key : properties.stringPropertyNames()) {
            values.put(key, properties.getProperty(key).strip());
        }
        return values;
    }

    /** Parses "a=b,c=[d,e]". */
    private static Map<String, String> added(String text) {
        Map<String, String> added = new LinkedHashMap<>();
        for (var pair : text.split(",(?=[^\\]]*(\\[|$))", -1)) {
            int equals = pair.indexOf('=');
            if (equals > 0) {
                added.put(
                        pair.substring(0, equals).strip(),
                        pair.substring(equals + 1)
                                .strip()
                                .replaceAll("^\\[|\\]$", "")
                                .strip());
            } else if (!pair.isBlank()) {
                throw new UsageException("--add-config needs KEY=VALUE, with a list in brackets: KEY=[VALUE,VALUE].");
            }
        }
        return added;
    }
}
