package io.barnabas.storage.remote;

import java.io.IOException;

/** An object store has answered that it has no object with a key. */
public final class NoSuchObjectException extends IOException {
    private static final long serialVersionUID = 1;

    public NoSuchObjectException(String key) {
        super("The store has no object " + key);
    }
}
