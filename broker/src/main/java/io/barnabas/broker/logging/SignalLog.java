package io.barnabas.broker.logging;

import java.util.List;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs which signal ends the process, before the JVM runs the shutdown hooks. Some scripts look for these lines in
 * Kafka's log. The handlers run on a thread of the JVM.
 */
public final class SignalLog {
    private static final Logger LOG = LoggerFactory.getLogger(SignalLog.class);
    private static final List<String> SIGNALS = List.of("TERM", "INT", "HUP");

    private SignalLog() {}

    /** Called once, at start. A signal that is ignored, such as SIGHUP under nohup, stays ignored. */
    public static void start() {
        try {
            SIGNALS.forEach(SignalLog::logSignal);
            LOG.debug("Registered signal handlers for {}", String.join(", ", SIGNALS));
        } catch (IllegalArgumentException e) {
            // The JVM was started with -Xrs, or the platform has no such signal.
            LOG.debug("Signals are not logged: {}", e.getMessage());
        }
    }

    /** Lets SIGHUP end the process without shutdown hooks, unless it is ignored. */
    public static void endAtOnceOnHangUp() {
        try {
            SignalHandlers.useSystemDefault("HUP");
        } catch (IllegalArgumentException e) {
            LOG.debug("The JVM does not handle SIGHUP: {}", e.getMessage());
        }
    }

    private static void logSignal(String name) {
        SignalHandlers.prepend(name, () -> LOG.info("Terminating process due to signal SIG{}", name));
    }
}
