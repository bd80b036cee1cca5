package io.barnabas.broker.tool.script;

import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.broker.client.ConfigAdmin;
import io.barnabas.broker.client.GroupAdmin;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.DescribeConfigsResponse.DescribeConfigsResourceResult;
import joptsimple.OptionParser;

/** {@code kafka-configs.sh}, for topics, brokers and groups. */
final class KafkaConfigs implements Script {
    /**
     * The types of resources that have settings. Each has the source that the broker reports for settings of the
     * resource itself.
     */
    private enum Entity {
        TOPIC("topics", ConfigAdmin.Type.TOPIC, 1),
        BROKER("brokers", ConfigAdmin.Type.BROKER, 2),
        GROUP("groups", ConfigAdmin.Type.GROUP, 8);

        private final String plural;
        private final ConfigAdmin.Type type;
        private final int ownSource;

        Entity(String plural, ConfigAdmin.Type type, int ownSource) {
            this.plural = plural;
            this.type = type;
            this.ownSource = ownSource;
        }

        String singular() {
            return plural.substring(0, plural.length() - 1);
        }
    }

    private static final int SOURCE_ALL_BROKERS = 3;
    private static final String[] SOURCES = {
        "UNKNOWN",
        "DYNAMIC_TOPIC_CONFIG",
        "DYNAMIC_BROKER_CONFIG",
        "DYNAMIC_DEFAULT_BROKER_CONFIG",
        "STATIC_BROKER_CONFIG",
        "DEFAULT_CONFIG",
        "DYNAMIC_BROKER_LOGGER_CONFIG",
        "DYNAMIC_CLIENT_METRICS_CONFIG",
        "DYNAMIC_GROUP_CONFIG"
    };
    private static final String[] UNSUPPORTED = {
        "bootstrap-controller",
        "broker-logger",
        "client",
        "client-defaults",
        "client-metrics",
        "ip",
        "ip-defaults",
        "user",
        "user-defaults"
    };

    @Override
    public void declare(OptionParser parser) {
        ScriptCall.declareServer(parser);
        parser.accepts("describe", "shows settings");
        parser.accepts("alter", "changes settings");
        parser.accepts("all", "also shows the defaults");
        parser.accepts("entity-type", "topics, brokers or groups")
                .withRequiredArg()
                .describedAs("TYPE");
        parser.accepts("entity-name", "the name of the topic or group, or the id of the broker")
                .withRequiredArg()
                .describedAs("NAME");
        parser.accepts("entity-default", "the defaults of all brokers");
        parser.accepts("topic", "a topic").withRequiredArg().describedAs("TOPIC");
        parser.accepts("broker", "a broker").withRequiredArg().describedAs("ID");
        parser.accepts("broker-defaults", "the defaults of all brokers");
        parser.accepts("group", "a group").withRequiredArg().describedAs("GROUP");
        parser.accepts("add-config", "KEY=VALUE,KEY=[VALUE,VALUE]")
                .withRequiredArg()
                .describedAs("CONFIGS");
        parser.accepts("add-config-file", "a file with settings")
                .withRequiredArg()
                .describedAs("FILE");
        parser.accepts("delete-config", "KEY,KEY").withRequiredArg().describedAs("KEYS");
        for (var option : UNSUPPORTED) {
            parser.accepts(option, "is not supported").withOptionalArg();
        }
    }

    @Override
    public int run(ScriptCall call) throws IOException {
        if (call.has("describe") == call.has("alter")) {
            throw new UsageException("Command must include exactly one action: --describe, --alter");
        }
        call.refuse(UNSUPPORTED);
        var entity = entity(call);
        var name = name(call, entity);
        call.require("bootstrap-server");
        if (entity == Entity.BROKER && name.isPresent() && !name.get().matches("\\d*")) {
            throw new UsageException(
                    "The entity name for brokers must be a valid integer broker id, but it is: " + name.get());
        }
        if (call.has("describe")) {
            for (var each : name.isPresent() ? List.of(name.get()) : names(call, entity)) {
                describe(call, entity, each);
            }
        } else {
            alter(
                    call,
                    entity,
                    name.orElseThrow(() -> new UsageException("--entity-name or --entity-default is missing")));
        }
        return 0;
    }

    private static Entity entity(ScriptCall call) {
        if (call.has("entity-type")) {
            String type = call.value("entity-type").orElseThrow();
            return Stream.of(Entity.values())
                    .filter(entity -> entity.plural.equals(type))
                    .findFirst()
                    .orElseThrow(() -> call.unsupported("--entity-type " + type));
        }
        return Stream.of(Entity.values())
                .filter(entity -> call.has(entity.singular()) || call.has(entity.singular() + "-defaults"))
                .findFirst()
                .orElseThrow(() -> new UsageException("At least one entity type must be specified"));
    }

    /** The name of the entity. An empty name stands for the defaults of all brokers; no name means all entities. */
    private static Optional<String> name(ScriptCall call, Entity entity) {
        if (call.has("entity-default") || call.has("broker-defaults")) {
            return Optional.of("");
        }
        return call.value("entity-name")
                .or(() -> call.has(entity.singular()) ? call.value(entity.singular()) : Optional.empty());
    }

    private static List<String> names(ScriptCall call, Entity entity) throws IOException {
        var client = call.client();
        return switch (entity) {
            case TOPIC -> List.copyOf(call.topics().all().keySet());
            case BROKER ->
                Stream.concat(client.brokers().stream().map(broker -> String.valueOf(broker.nodeId())), Stream.of(""))
                        .toList();
            case GROUP ->
                new GroupAdmin(client)
                        .list(List.of(), List.of()).stream()
                                .map(group -> group.groupId())
                                .toList();
        };
    }

    private static void describe(ScriptCall call, Entity entity, String name) throws IOException {
        var client = call.client();
        List<DescribeConfigsResourceResult> configs;
        try {
            configs = new ConfigAdmin(client)
                    .describe(entity.type, List.of(name), true)
                    .get(0)
                    .configs();
        } catch (ApiException e) {
            if (e.error() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
                throw e;
            }
            configs = List.of();
        }
        int source = name.isEmpty() ? SOURCE_ALL_BROKERS : entity.ownSource;
        var shown = configs.stream()
                .filter(config -> call.has("all") || config.configSource() == source)
                .sorted(Comparator.comparing(DescribeConfigsResourceResult::name))
                .toList();
        if (shown.isEmpty() && !exists(call, entity, name)) {
            call.out()
                    .println("The " + entity.singular() + " '" + name
                            + "' doesn't exist and doesn't have dynamic config.");
            return;
        }
        call.out()
                .println(
                        name.isEmpty()
                                ? "Default configs for brokers in the cluster are:"
                                : (call.has("all") ? "All" : "Dynamic") + " configs for " + entity.singular() + " "
                                        + name + " are:");
        for (var config : shown) {
            String synonyms = config.synonyms().stream()
                    .map(synonym -> SOURCES[synonym.source()] + ":" + synonym.name() + "=" + synonym.value())
                    .collect(Collectors.joining(", "));
            call.out()
                    .println("  " + config.name() + "=" + config.value() + " sensitive=" + config.isSensitive()
                            + " synonyms={" + synonyms + "}");
        }
    }

    private static boolean exists(ScriptCall call, Entity entity, String name) throws IOException {
        return switch (entity) {
            case TOPIC -> call.topics().all().containsKey(name);
            case BROKER -> true;
            case GROUP -> names(call, entity).contains(name);
        };
    }

    private static void alter(ScriptCall call, Entity entity, String name) throws IOException {
        Map<String, String> changes = new LinkedHashMap<>(ClientSettings.properties(call.value("add-config-file")));
        changes.putAll(added(call.value("add-config").orElse("")));
        for (var key : call.value("delete-config").map(keys -> keys.split(",")).orElse(new String[0])) {
            changes.put(key.trim(), null);
        }
        if (changes.isEmpty()) {
            throw new UsageException(
                    "At least one of --add-config, --add-config-file, or --delete-config must be specified"
                            + " with --alter");
        }
        new ConfigAdmin(call.client()).alter(entity.type, name, changes);
        call.out()
                .println("Completed updating "
                        + (name.isEmpty()
                                ? "default config for brokers in the cluster."
                                : "config for " + entity.singular() + " " + name + "."));
    }

    /** Parses "a=b,c=[d,e]". */
    private static Map<String, String> added(String text) {
        Map<String, String> added = new LinkedHashMap<>();
        for (var pair : text.isEmpty() ? new String[0] : text.split(",(?=[^\\]]*(\\[|$))")) {
            int equals = pair.indexOf('=');
            if (equals < 1) {
                throw new UsageException(
                        "Invalid entity config: all configs to be added must be in the format \"key=val\".");
            }
            added.put(
                    pair.substring(0, equals).trim(),
                    pair.substring(equals + 1).trim().replaceAll("^\\[|\\]$", ""));
        }
        return added;
    }
}
