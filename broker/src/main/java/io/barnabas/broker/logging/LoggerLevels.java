package io.barnabas.broker.logging;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.Logger;

/** The levels of the loggers of this process. One that is chosen for a logger of Kafka also applies to ours. Any thread. */
final class LoggerLevels {
    /** java.util.logging refers to loggers only weakly, and would forget their levels. */
    private static final Map<String, Logger> KEPT = new HashMap<>();

    private static final Map<String, Level> DEFAULTS = new HashMap<>();
    private static final Map<String, Level> CHOSEN = new HashMap<>();
    /** Our loggers whose level comes from one of Kafka's. */
    private static final Set<String> DERIVED = new HashSet<>();

    private LoggerLevels() {}

    /** Gives a logger that has no level one that it keeps whatever those of its parents are. */
    static synchronized Logger setDefault(String name, Level level) {
        var logger = kept(name);
        DEFAULTS.putIfAbsent(name, level);
        if (logger.getLevel() == null) {
            logger.setLevel(level);
        }
        return logger;
    }

    /** @param levels by logger name; null returns to the default, or to the level of the parent */
    static synchronized void choose(Map<String, Level> levels) {
        levels.forEach((name, level) -> {
            if (name.equals(Logging.ROOT)) {
                kept("").setLevel(level == null ? Level.INFO : level);
            } else {
                CHOSEN.compute(name, (same, before) -> level);
                kept(name).setLevel(level == null ? DEFAULTS.get(name) : level);
            }
        });
        KafkaLoggerNames.ownNames().forEach(LoggerLevels::derive);
    }

    private static void derive(String own) {
        boolean isChosen = CHOSEN.keySet().stream().anyMatch(name -> KafkaLoggerNames.covers(name, own));
        var level = isChosen ? Optional.<Level>empty() : KafkaLoggerNames.levelOf(own, CHOSEN);
        if (level.isPresent()) {
            DERIVED.add(own);
            kept(own).setLevel(level.get());
        } else if (DERIVED.remove(own)) {
            kept(own).setLevel(CHOSEN.get(own));
        }
    }

    private static Logger kept(String name) {
        var logger = Logger.getLogger(name);
        KEPT.put(name, logger);
        return logger;
    }

    static Map<String, String> effective() {
        var levels = new TreeMap<String, String>();
        for (var name : names()) {
            levels.put(name.isEmpty() ? Logging.ROOT : name, LineFormatter.levelName(levelOf(Logger.getLogger(name))));
        }
        return levels;
    }

    /** Whether this is the name of a logger, or of a package with one. */
    static boolean exists(String name) {
        return name.equals(Logging.ROOT) || names().stream().anyMatch(known -> KafkaLoggerNames.covers(name, known));
    }

    private static Set<String> names() {
        var names = new HashSet<>(KafkaLoggerNames.all());
        names.addAll(Collections.list(LogManager.getLogManager().getLoggerNames()));
        return names;
    }

    private static Level levelOf(Logger logger) {
        for (var current = logger; current != null; current = current.getParent()) {
            var level = current.getLevel();
            if (level != null) {
                return level;
            }
        }
        return Level.INFO;
    }
}
