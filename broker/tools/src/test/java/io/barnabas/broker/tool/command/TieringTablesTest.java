package io.barnabas.broker.tool.command;

import java.util.HashMap;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;

import io.barnabas.broker.client.TieringReport;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.DescribeTieringResponse.PartitionTiering;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TieringTablesTest {
    @Test
    void showsAFewProblemsAndTheAgeOfTheBackup() {
        var partitions = new TreeMap<TopicPartition, PartitionTiering>();
        for (int index = 0; index < 8; index++) {
            partitions.put(
                    new TopicPartition("t", index),
                    new PartitionTiering().index(index).problem(index == 0 ? null : "It fails."));
        }
        var tables = new TieringTables(new TieringReport(partitions, new TreeMap<>(), OptionalLong.of(42_000)));

        var text = String.join("\n", tables.lines());
        assertTrue(text.contains("\n\nPartition 1: It fails.\n"), text);
        assertTrue(
                text.endsWith(
                        "Partition 5: It fails.\n... and 2 more; --json has all\nThe last backup was made 42 s ago."),
                text);
        var json = new HashMap<String, Object>();
        tables.addTo(json);
        assertEquals(42_000L, json.get("backupAgeMs"));
        assertEquals(8, ((List<?>) json.get("tiering")).size());
    }
}
