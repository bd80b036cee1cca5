package io.barnabas.broker.logging;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.stream.Stream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class LoggerLevelsTest {
    private final List<String> changed = new ArrayList<>();

    private void set(String name, Level level) {
        assertTrue(Logging.exists(name), name);
        changed.add(name);
        Logging.setLevel(name, level);
    }

    @AfterEach
    void reset() {
        changed.forEach(name -> Logging.setLevel(name, null));
    }

    @Test
    void theNearestOfKafkasNamesDecidesUnlessOursHasALevel() {
        var compaction = LoggerFactory.getLogger("io.barnabas.storage.compaction.Some");
        set("kafka", Level.FINE);
        assertTrue(compaction.isDebugEnabled());
        set("org.apache.kafka.storage", Level.SEVERE);
        assertFalse(compaction.isWarnEnabled());
        set("org.apache.kafka.storage.internals.log.Cleaner", Level.INFO);
        set("kafka.log.LogCleaner", Level.FINEST);
        assertTrue(compaction.isTraceEnabled());
        set("io.barnabas.storage", Level.WARNING);
        assertFalse(compaction.isInfoEnabled());
        set("io.barnabas.storage", null);
        assertTrue(compaction.isTraceEnabled());
        reset();
        assertFalse(compaction.isDebugEnabled());
    }

    @Test
    void onlyItsOwnLevelTurnsTheRequestLogOn() {
        var requests = Logging.bulkLogger(Logging.REQUESTS);
        set("kafka", Level.FINE);
        assertFalse(requests.isDebugEnabled());
        set(Logging.REQUESTS, Level.FINE);
        assertTrue(requests.isDebugEnabled());
        set(Logging.REQUESTS, null);
        assertEquals("WARN", Logging.levels().get(Logging.REQUESTS));
    }

    @Test
    void thePackageOfAPluginTakesALevel() {
        var plugin = LoggerFactory.getLogger("com.example.login.Handler");
        set("com.example", Level.FINE);
        assertTrue(plugin.isDebugEnabled());
        assertFalse(Logging.exists("com.exam"));
    }

    @Test
    void kafkasNamesLeadToCodeThatExists() {
        for (var name : KafkaLoggerNames.ownNames()) {
            assertTrue(
                    Stream.of(".", "../storage", "../raft-metadata")
                            .map(module -> module + "/src/main/java/" + name.replace('.', '/'))
                            .anyMatch(path -> Files.exists(Path.of(path)) || Files.exists(Path.of(path + ".java"))),
                    name);
        }
    }
}
