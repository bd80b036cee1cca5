package io.barnabas.broker.tool.script;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import joptsimple.OptionParser;

/**
 * What {@code kafka-configs.sh} describes or changes.
 *
 * @param name none for all entities of the type; the empty text for their defaults
 */
record ConfigEntity(Type type, Optional<String> name) {
    /** In the order in which Kafka's script looks at their options. */
    enum Type {
        TOPIC,
        CLIENT,
        USER,
        BROKER,
        BROKER_LOGGER,
        IP,
        CLIENT_METRIC,
        GROUP;

        String singular() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        String plural() {
            return singular() + "s";
        }

        boolean hasQuotas() {
            return this == CLIENT || this == USER || this == IP;
        }

        private boolean hasDefaults() {
            return hasQuotas() || this == BROKER;
        }

        private String option() {
            return this == CLIENT_METRIC ? plural() : singular();
        }
    }

    static void declare(OptionParser parser) {
        parser.accepts("entity-type", "one of " + plurals()).withRequiredArg().describedAs("TYPE");
        parser.accepts("entity-name", "the name, id or address of the entity")
                .withRequiredArg()
                .describedAs("NAME");
        parser.accepts("entity-default", "the defaults of all brokers, clients, users or ips");
        for (var type : Type.values()) {
            parser.accepts(type.option(), "short for --entity-type " + type.plural() + " --entity-name NAME")
                    .withRequiredArg()
                    .describedAs("NAME");
            if (type.hasDefaults()) {
                parser.accepts(type.option() + "-defaults", "the defaults of all " + type.plural());
            }
        }
    }

    private static List<String> plurals() {
        return Stream.of(Type.values()).map(Type::plural).toList();
    }

    /** Returns the entity that the options name, or a user and a client. */
    static List<ConfigEntity> of(ScriptCall call) {
        var types = new ArrayList<>(
                call.values("entity-type").stream().map(ConfigEntity::type).toList());
        var names = longFormNames(call);
        boolean hasLongForm = !types.isEmpty() || !names.isEmpty();
        for (var suffix : List.of("", "-defaults")) {
            for (var type : Type.values()) {
                if (call.has(type.option() + suffix)) {
                    names.add(suffix.isEmpty() ? call.value(type.option()).orElseThrow() : "");
                    if (hasLongForm && !types.equals(List.of(type))) {
                        throw new UsageException(
                                "--" + type.option() + suffix + " does not go with --entity-... here.");
                    } else if (!hasLongForm) {
                        types.add(type);
                    }
                }
            }
        }
        if (types.size() != 1 && !(types.size() == 2 && types.containsAll(Set.of(Type.USER, Type.CLIENT)))) {
            throw new UsageException("One entity type must be specified, or users together with clients.");
        }
        if (names.size() > types.size() || (call.has("alter") && names.size() < types.size())) {
            throw new UsageException("Each entity type needs one --entity-name or --entity-default.");
        }
        List<ConfigEntity> entities = new ArrayList<>();
        for (int i = 0; i < types.size(); i++) {
            entities.add(new ConfigEntity(types.get(i), names.stream().skip(i).findFirst()).checked());
        }
        return entities;
    }

    /** The names belong to the types in the order of the command line. */
    private static List<String> longFormNames(ScriptCall call) {
        var given = call.values("entity-name").iterator();
        List<String> names = new ArrayList<>();
        for (var option : call.inOrder()) {
            if (option.equals("entity-name") || option.equals("entity-default")) {
                names.add(option.equals("entity-name") ? given.next() : "");
            }
        }
        return names;
    }

    private static Type type(String plural) {
        return Stream.of(Type.values())
                .filter(type -> type.plural().equals(plural))
                .findFirst()
                .orElseThrow(() ->
                        new UsageException("The entity type must be one of " + plurals() + ", not " + plural + "."));
    }

    private ConfigEntity checked() {
        String text = name.orElse("");
        if (isDefault() && !type.hasDefaults()) {
            throw new UsageException("There are no defaults for " + type.plural() + "; name one.");
        }
        if ((type == Type.BROKER_LOGGER || (type == Type.BROKER && !text.isEmpty())) && !text.matches("\\d{1,9}")) {
            throw new UsageException(
                    "The entity name for " + type.plural() + " must be a valid integer broker id, but it is: " + text);
        }
        return this;
    }

    boolean isDefault() {
        return name.equals(Optional.of(""));
    }
}
