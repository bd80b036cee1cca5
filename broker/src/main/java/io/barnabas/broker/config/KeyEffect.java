package io.barnabas.broker.config;

/** What Barnabas does with the value of a config key. */
public enum KeyEffect {
    /** The value is checked, but not used. */
    NONE,
    /** The value is used, and so is a dynamic config if the key allows one. */
    USED,
    /** Like {@link #USED}, and a dynamic config may also have the prefix of a listener. */
    PER_LISTENER,
    /** The value is read once. A dynamic config is refused, although Kafka accepts it. */
    AT_START,
    /** The value in the file is used. A dynamic config is accepted as in Kafka, but not used. */
    FILE_ONLY,
    /** Commands keep their state in the key. Brokers only store it. */
    STORED;

    /** Whether a node acts on the value. */
    public boolean isUsed() {
        return this != NONE && this != STORED;
    }
}
