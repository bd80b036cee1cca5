package io.barnabas.junit;

import java.lang.System.Logger.Level;

import io.barnabas.junit.bridge.BridgedLogger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLoggerFactory;

/** A logger of the project's own SLF4J. That may be old, so use only methods that version 1.6 has. */
final class Slf4jLog implements BridgedLogger {
    private static final String LOGBACK = "ch.qos.logback.classic.Logger";

    private final Logger logger;

    Slf4jLog(String name) {
        logger = LoggerFactory.getLogger(name);
    }

    static boolean hasBackend() {
        return !(LoggerFactory.getILoggerFactory() instanceof NOPLoggerFactory);
    }

    @Override
    public boolean isEnabled(Level level) {
        return switch (level) {
            case ERROR, OFF -> logger.isErrorEnabled();
            case WARNING -> logger.isWarnEnabled();
            case INFO -> logger.isInfoEnabled();
            case DEBUG -> logger.isDebugEnabled();
            case TRACE, ALL -> logger.isTraceEnabled();
        };
    }

    @Override
    public void write(Level level, String message, Throwable cause) {
        switch (level) {
            case ERROR, OFF -> logger.error(message, cause);
            case WARNING -> logger.warn(message, cause);
            case INFO -> logger.info(message, cause);
            case DEBUG -> logger.debug(message, cause);
            case TRACE, ALL -> logger.trace(message, cause);
        }
    }

    /** Sets the level WARN unless one is set. It uses reflection, because the project may not have Logback. */
    void quietenLogback() {
        var type = logger.getClass();
        if (!type.getName().equals(LOGBACK)) {
            return;
        }
        try {
            var level = type.getMethod("getLevel").getReturnType();
            if (type.getMethod("getLevel").invoke(logger) == null) {
                type.getMethod("setLevel", level)
                        .invoke(logger, level.getField("WARN").get(null));
            }
        } catch (ReflectiveOperationException e) {
            logger.debug("The level of this logger cannot be set", e);
        }
    }
}
