package io.barnabas.broker.registry.state;

/** A schema's reference to a version. A subject without a context is in that of the referrer. */
public record VersionReference(String name, String subject, int version) {
    public static final int LATEST = -1;

    static VersionReference read(JsonFields json) {
        return new VersionReference(json.text("name"), json.text("subject"), json.integer("version", LATEST));
    }

    JsonFields toJson() {
        return JsonFields.EMPTY.with("name", name).with("subject", subject).with("version", version);
    }
}
