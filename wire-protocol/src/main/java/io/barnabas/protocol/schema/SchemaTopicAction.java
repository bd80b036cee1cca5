package io.barnabas.protocol.schema;

/** What a SchemaTopic request asks for. The codes are the ordinals, so new constants come last. */
public enum SchemaTopicAction {
    DESCRIBE,
    /** Creates the topic for the built-in registry, unless it exists. Only brokers ask for this. */
    CREATE,
    TAKE_OVER,
    RELEASE,
    /** Makes all later gaps end above an id, even if the topic loses it. Only brokers ask for this. */
    RESERVE
}
