package io.barnabas.broker.registry.rules;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.broker.registry.state.JsonFields;
import io.barnabas.broker.registry.state.RegistryError;
import io.barnabas.broker.registry.state.SchemaContent;
import io.barnabas.broker.registry.state.StoredVersion;

/** Checks and merges the metadata and rules of schemas. Null stands for none. Only clients run the rules. */
final class DataContracts {
    private enum RuleKind {
        TRANSFORM,
        CONDITION
    }

    private enum MigrationMode {
        UPGRADE,
        DOWNGRADE,
        UPDOWN
    }

    private enum RecordMode {
        WRITE,
        READ,
        WRITEREAD
    }

    private DataContracts() {}

    /** Inherits from the previous version what the schema lacks, and puts the config's defaults below and overrides above. */
    static SchemaContent complete(SchemaContent given, Optional<StoredVersion> previous, SubjectConfig config) {
        var inherited = previous.map(StoredVersion::content).orElse(given);
        var settings = config.fields();
        var metadata = Stream.of(
                settings.object("defaultMetadata"),
                given.metadata() == null ? inherited.metadata() : given.metadata(),
                settings.object("overrideMetadata"));
        var rules = Stream.of(
                settings.object("defaultRuleSet"),
                given.ruleSet() == null ? inherited.ruleSet() : given.ruleSet(),
                settings.object("overrideRuleSet"));
        return given.withContract(
                metadata.filter(Objects::nonNull)
                        .reduce(DataContracts::mergeMetadata)
                        .orElse(null),
                rules.filter(Objects::nonNull).reduce(DataContracts::mergeRules).orElse(null));
    }

    private static JsonFields mergeMetadata(JsonFields below, JsonFields above) {
        var sensitive = Stream.concat(below.sortedTexts("sensitive").stream(), above.sortedTexts("sensitive").stream());
        return checkedMetadata(below.withAll(above)
                .with("tags", below.objectOrEmpty("tags").withAll(above.objectOrEmpty("tags")))
                .with("properties", below.objectOrEmpty("properties").withAll(above.objectOrEmpty("properties")))
                .with("sensitive", sensitive.toList()));
    }

    private static JsonFields mergeRules(JsonFields below, JsonFields above) {
        var merged = below.withAll(above);
        for (var list : SchemaContent.RULE_LISTS) {
            var replaced =
                    above.objects(list).stream().map(DataContracts::nameOf).collect(Collectors.toSet());
            var kept = below.objects(list).stream().filter(rule -> !replaced.contains(nameOf(rule)));
            merged = merged.with(
                    list, Stream.concat(kept, above.objects(list).stream()).toList());
        }
        return merged;
    }

    /** Returns the metadata sorted, with strings as values. */
    static JsonFields checkedMetadata(JsonFields metadata) {
        if (metadata == null) {
            return null;
        }
        return metadata.with("tags", sorted(metadata.objectOrEmpty("tags"), JsonFields::sortedTexts))
                .with("properties", sorted(metadata.objectOrEmpty("properties"), JsonFields::text))
                .with("sensitive", metadata.sortedTexts("sensitive"));
    }

    private static JsonFields sorted(JsonFields fields, BiFunction<JsonFields, String, Object> valueOf) {
        var values = new TreeMap<String, Object>();
        fields.values().keySet().forEach(name -> values.put(name, valueOf.apply(fields, name)));
        return values.isEmpty() ? null : new JsonFields(values);
    }

    /** Returns the rules with their defaults filled in. */
    static JsonFields checkedRules(JsonFields ruleSet) {
        if (ruleSet == null) {
            return null;
        }
        var checked = ruleSet.with("enableAt", ruleSet.text("enableAt", null));
        for (var list : SchemaContent.RULE_LISTS) {
            var rules = ruleSet.objects(list);
            if (rules.stream().map(DataContracts::nameOf).distinct().count() < rules.size()) {
                throw RegistryError.INVALID_RULES.exception("Two of the " + list + " have the same name.");
            }
            checked = checked.with(
                    list,
                    rules.stream()
                            .map(rule -> checkedRule(rule, list.equals("migrationRules")))
                            .toList());
        }
        return checked;
    }

    private static JsonFields checkedRule(JsonFields rule, boolean migrates) {
        var error = RegistryError.INVALID_RULES;
        if (nameOf(rule).isBlank() || rule.text("type", "").isBlank()) {
            throw error.exception("Each rule needs a name and a type.");
        }
        var ofRule = " of the rule '" + nameOf(rule) + "'";
        var kind = EnumNames.parse(RuleKind.class, rule.text("kind", "TRANSFORM"), "kind" + ofRule, error);
        var mode = migrates
                ? EnumNames.parse(MigrationMode.class, rule.text("mode", ""), "mode" + ofRule, error)
                        .name()
                : EnumNames.parse(RecordMode.class, rule.text("mode", "WRITEREAD"), "mode" + ofRule, error)
                        .name();
        var checked = rule;
        for (var field : List.of("name", "doc", "type", "expr", "onSuccess", "onFailure")) {
            checked = checked.with(field, rule.text(field, null));
        }
        return checked.with("kind", kind.name())
                .with("mode", mode)
                .with("tags", rule.sortedTexts("tags"))
                .with("params", sorted(rule.objectOrEmpty("params"), JsonFields::text))
                .with("disabled", rule.flag("disabled"));
    }

    private static String nameOf(JsonFields rule) {
        return rule.text("name", "");
    }
}
