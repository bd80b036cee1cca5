package io.barnabas.storage.remote;

import java.io.IOException;

/** An upload cannot go on, because the log or its pointer has changed. Nothing is wrong, and the next one may work. */
public final class LogChangedException extends IOException {
    private static final long serialVersionUID = 1;

    public LogChangedException(String message) {
        super(message);
    }
}
