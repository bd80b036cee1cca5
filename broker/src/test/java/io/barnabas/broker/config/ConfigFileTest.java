package io.barnabas.broker.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ConfigFileTest {
    @TempDir
    Path dir;

    private Map<String, String> read(String text) throws IOException {
        return ConfigFile.read(Files.writeString(dir.resolve("server.properties"), text));
    }

    @Test
    void aByteOrderMarkHidesNoKey() throws IOException {
        assertEquals(Map.of("node.id", "1"), read("\uFEFFnode.id=1\r\n"));
        assertEquals(Map.of("node.id", "1"), read("\uFEFF# a comment\r\nnode.id=1\r\n"));
    }

    @Test
    void aByteOrderMarkNeverMovesTheData() {
        var refusal = assertThrows(ConfigException.class, () -> read("\uFEFFlog.dirs=/data\n"));
        assertTrue(refusal.getMessage().contains("byte order mark"), refusal.getMessage());
    }
}
