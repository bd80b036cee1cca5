package io.barnabas.protocol.schema;

/** What a SchemaTopic request asks for. The codes are the ordinals, so new constants come last. */
public enum SchemaTopicAction {
    DESCRIBE,
    /** Creates the topic for the built-in registry, unless it exists. Only brokers ask for this. */
    CREATE,
    TAKE_OVER,
    RELEASE
}
