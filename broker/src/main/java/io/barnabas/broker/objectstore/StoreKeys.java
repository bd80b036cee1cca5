package io.barnabas.broker.objectstore;

import java.util.Optional;

import io.barnabas.broker.config.BrokerConfig;

/** The names of the store's settings. */
public final class StoreKeys {
    public static final String URL = "remote.store.url";
    public static final String ENDPOINT = "remote.store.endpoint";
    public static final String REGION = "remote.store.region";
    public static final String CREDENTIALS = "remote.store.credentials";
    public static final String ACCESS_KEY = "remote.store.access.key";
    public static final String SECRET_KEY = "remote.store.secret.key";
    public static final String TIMEOUT_MS = "remote.store.timeout.ms";

    private StoreKeys() {}

    /** Templates leave keys blank, and files of secrets end with a line break. */
    static Optional<String> read(BrokerConfig config, String key) {
        return config.text(key).map(String::strip).filter(text -> !text.isEmpty());
    }
}
