package io.barnabas.broker.schema;

/** A schema is unavailable or invalid, or data does not fit it. The message is a sentence for the user. */
public final class SchemaException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;
    /** Libraries quote whole schemas. */
    private static final int MAX_CHARS = 500;

    enum Kind {
        MISSING,
        /** The registry is overloaded or has failed, so its next answer may be another. */
        TEMPORARY,
        OTHER
    }

    private final Kind kind;

    public SchemaException(String message) {
        this(message, Kind.OTHER);
    }

    SchemaException(String message, Kind kind) {
        super(message.length() > MAX_CHARS ? message.substring(0, MAX_CHARS) + " ..." : message);
        this.kind = kind;
    }

    /** Whether the registry itself has said that it has no such id or subject. A proxy's status 404 does not count. */
    public boolean isMissing() {
        return kind == Kind.MISSING;
    }

    boolean isTemporary() {
        return kind == Kind.TEMPORARY;
    }
}
