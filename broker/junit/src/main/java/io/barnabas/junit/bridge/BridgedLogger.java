package io.barnabas.junit.bridge;

import java.lang.System.Logger.Level;

/** One logger of the project under test. */
public interface BridgedLogger {
    boolean isEnabled(Level level);

    /** Writes a line. The cause may be null. */
    void write(Level level, String message, Throwable cause);
}
