package io.barnabas.broker.logging;

import java.io.IOException;
import java.util.logging.LogManager;

/**
 * A log manager that keeps its handlers while the process shuts down. The JDK's own log manager drops them in a
 * shutdown hook, so that the last lines would be lost. This one reads no configuration file unless
 * {@code java.util.logging.config.file} or {@code .class} names one. The class and its constructor are public because
 * the system property {@code java.util.logging.manager} names the class.
 */
public final class BrokerLogManager extends LogManager {

    @Override
    public void reset() {
        // Does nothing, because only the JDK's shutdown hook calls this.
    }

    @Override
    public void readConfiguration() throws IOException {
        // An agent logs before main has added our handlers, so it needs the JDK's.
        if (Logging.configuredElsewhere() || !Logging.hasStarted()) {
            super.readConfiguration();
        }
    }
}
