package io.barnabas.junit.inside;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

import io.barnabas.broker.client.fault.FaultAdmin;
import io.barnabas.junit.bridge.BridgedLogger;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.Logger;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/** The backend of the broker's own SLF4J. It hands each line to the log of the project under test. */
public final class LogProvider implements SLF4JServiceProvider {
    private static final ThreadLocal<String> HIDDEN = new ThreadLocal<>();
    private static volatile Function<String, BridgedLogger> logs;

    private final Map<String, Logger> loggers = new ConcurrentHashMap<>();
    private final IMarkerFactory markers = new BasicMarkerFactory();

    static void writeTo(Function<String, BridgedLogger> projectLogs) {
        logs = projectLogs;
    }

    /** Runs an action, and drops the lines with this text that the calling thread logs meanwhile. */
    static void hiding(String text, Runnable action) {
        HIDDEN.set(text);
        try {
            action.run();
        } finally {
            HIDDEN.remove();
        }
    }

    @Override
    public ILoggerFactory getLoggerFactory() {
        return name -> loggers.computeIfAbsent(nameInProject(name), Forwarding::new);
    }

    /** The project may have loggers of its own for Netty and other libraries, with other levels. */
    private static String nameInProject(String name) {
        return name.startsWith("io.barnabas.") || name.startsWith("com.alipay.sofa.jraft.")
                ? name
                : "io.barnabas.libraries." + name;
    }

    @Override
    public IMarkerFactory getMarkerFactory() {
        return markers;
    }

    @Override
    public MDCAdapter getMDCAdapter() {
        return new NOPMDCAdapter();
    }

    @Override
    public String getRequestedApiVersion() {
        return "2.0.99";
    }

    @Override
    public void initialize() {}

    private static final class Forwarding extends LegacyAbstractLogger {
        private final transient BridgedLogger log;

        Forwarding(String name) {
            this.name = name;
            log = logs.apply(name);
        }

        @Override
        public boolean isTraceEnabled() {
            return log.isEnabled(of(Level.TRACE));
        }

        @Override
        public boolean isDebugEnabled() {
            return log.isEnabled(of(Level.DEBUG));
        }

        @Override
        public boolean isInfoEnabled() {
            return log.isEnabled(of(Level.INFO));
        }

        @Override
        public boolean isWarnEnabled() {
            return log.isEnabled(of(Level.WARN));
        }

        @Override
        public boolean isErrorEnabled() {
            return log.isEnabled(of(Level.ERROR));
        }

        @Override
        protected String getFullyQualifiedCallerName() {
            return null;
        }

        @Override
        protected void handleNormalizedLoggingCall(
                Level level, Marker marker, String pattern, Object[] arguments, Throwable cause) {
            var message = String.valueOf(MessageFormatter.basicArrayFormat(pattern, arguments));
            var hidden = HIDDEN.get();
            if (hidden == null || !message.contains(hidden)) {
                // Each test has fault injection, and nobody should have to read a warning about that.
                log.write(of(message.equals(FaultAdmin.NOTICE) ? Level.INFO : level), message, cause);
            }
        }

        private static System.Logger.Level of(Level level) {
            return switch (level) {
                case ERROR -> System.Logger.Level.ERROR;
                case WARN -> System.Logger.Level.WARNING;
                case INFO -> System.Logger.Level.INFO;
                case DEBUG -> System.Logger.Level.DEBUG;
                case TRACE -> System.Logger.Level.TRACE;
            };
        }
    }
}
