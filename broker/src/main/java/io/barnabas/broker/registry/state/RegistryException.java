package io.barnabas.broker.registry.state;

/** A refusal or failure whose code and message go to the client. */
public final class RegistryException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final RegistryError error;

    public RegistryException(RegistryError error, String message) {
        super(message, null, false, false);
        this.error = error;
    }

    public RegistryError error() {
        return error;
    }
}
