package io.barnabas.broker.registry.state;

import java.util.List;

/**
 * All that an id stands for.
 *
 * @param type a stored schema may have one that we do not know
 * @param metadata null if there is none
 * @param ruleSet null if there is none
 */
public record SchemaContent(
        String type, String text, List<VersionReference> references, JsonFields metadata, JsonFields ruleSet) {
    public static final String AVRO = "AVRO";
    public static final List<String> RULE_LISTS = List.of("migrationRules", "domainRules", "encodingRules");

    public static SchemaContent of(String type, String text) {
        return new SchemaContent(type, text, List.of(), null, null);
    }

    /** Reads the fields that records, requests and responses have in common. */
    public static SchemaContent read(JsonFields json) {
        var type = json.text("schemaType", "");
        return new SchemaContent(
                type.isEmpty() ? AVRO : type,
                json.text("schema", ""),
                List.copyOf(json.objects("references").stream()
                        .map(VersionReference::read)
                        .toList()),
                json.object("metadata"),
                json.object("ruleSet"));
    }

    public JsonFields toJson() {
        return JsonFields.EMPTY
                .with("schemaType", type)
                .with(
                        "references",
                        references.stream().map(VersionReference::toJson).toList())
                .with("metadata", metadata)
                .with("ruleSet", ruleSet)
                .with("schema", text);
    }

    public SchemaContent withText(String other) {
        return new SchemaContent(type, other, references, metadata, ruleSet);
    }

    public SchemaContent withReferences(List<VersionReference> others) {
        return new SchemaContent(type, text, others, metadata, ruleSet);
    }

    public SchemaContent withContract(JsonFields otherMetadata, JsonFields otherRules) {
        return new SchemaContent(type, text, references, otherMetadata, otherRules);
    }

    /** Whether the text is all Base64, as that of a Protobuf descriptor is. */
    public boolean isDescriptor() {
        return text.strip().matches("[A-Za-z0-9+/=]++");
    }

    /** A property of the metadata, or null. */
    public String property(String name) {
        return metadata == null ? null : metadata.objectOrEmpty("properties").text(name, null);
    }
}
