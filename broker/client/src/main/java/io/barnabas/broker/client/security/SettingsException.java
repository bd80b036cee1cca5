package io.barnabas.broker.client.security;

/** Security settings cannot be used. The message names the key and what to do, and never contains a secret. */
public final class SettingsException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    public SettingsException(String message) {
        super(message);
    }

    public SettingsException(String message, Throwable cause) {
        super(message, cause);
    }
}
