package io.barnabas.junit;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.logging.Logger;

import io.barnabas.junit.bridge.BridgedLogger;

/** The log of the project under test: its SLF4J if that writes anywhere, otherwise java.util.logging. */
final class ProjectLog {
    private static final boolean HAS_SLF4J = hasSlf4j();

    /** Referenced here because java.util.logging discards loggers, and their levels, when nobody refers to them. */
    private static final List<Logger> LOGGERS =
            List.of(Logger.getLogger("io.barnabas"), Logger.getLogger("com.alipay.sofa.jraft"));

    private ProjectLog() {}

    private static boolean hasSlf4j() {
        try {
            return Slf4jLog.hasBackend();
        } catch (LinkageError absent) {
            return false;
        }
    }

    static BridgedLogger named(String name) {
        return HAS_SLF4J ? new Slf4jLog(name) : new JdkLog(Logger.getLogger(name));
    }

    /**
     * Limits the broker's log to warnings and errors, unless the project has set levels for its loggers. This works for
     * java.util.logging and Logback, which print INFO lines or more if nothing is configured.
     */
    static synchronized void quieten() {
        for (var logger : LOGGERS) {
            if (logger.getLevel() == null) {
                logger.setLevel(java.util.logging.Level.WARNING);
            }
            if (HAS_SLF4J) {
                new Slf4jLog(logger.getName()).quietenLogback();
            }
        }
    }

    private record JdkLog(Logger logger) implements BridgedLogger {
        @Override
        public boolean isEnabled(Level level) {
            return logger.isLoggable(of(level));
        }

        @Override
        public void write(Level level, String message, Throwable cause) {
            logger.logp(of(level), logger.getName(), null, message, cause);
        }

        private static java.util.logging.Level of(Level level) {
            return switch (level) {
                case ERROR, OFF -> java.util.logging.Level.SEVERE;
                case WARNING -> java.util.logging.Level.WARNING;
                case INFO -> java.util.logging.Level.INFO;
                case DEBUG -> java.util.logging.Level.FINE;
                case TRACE, ALL -> java.util.logging.Level.FINEST;
            };
        }
    }
}
