package io.barnabas.broker.logging;

import java.util.List;
import java.util.concurrent.CompletableFuture;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sun.misc.Signal;
import sun.misc.SignalHandler;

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
            if (Signal.handle(new Signal("HUP"), SignalHandler.SIG_DFL) == SignalHandler.SIG_IGN) {
                Signal.handle(new Signal("HUP"), SignalHandler.SIG_IGN);
            }
        } catch (IllegalArgumentException e) {
            LOG.debug("The JVM does not handle SIGHUP: {}", e.getMessage());
        }
    }

    private static void logSignal(String name) {
        var usual = new CompletableFuture<SignalHandler>();
        var before = Signal.handle(new Signal(name), signal -> {
            LOG.info("Terminating process due to signal {}", signal);
            usual.join().handle(signal);
        });
        usual.complete(before);
        if (before == SignalHandler.SIG_IGN) {
            Signal.handle(new Signal(name), before);
        }
    }
}
