package io.barnabas.broker.tool.script;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

import io.barnabas.protocol.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class OffsetsCsvTest {
    private static final Optional<String> GROUP = Optional.of("g");

    @TempDir
    Path folder;

    private String file(String text, Charset charset) throws IOException {
        return Files.writeString(folder.resolve("offsets.csv"), text, charset).toString();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "orders,0,10\norders,1,2\n\n",
                "orders,0,10\r\norders,1,2",
                "\n  \n orders, 0 ,\t10 \n,,\norders,1,2,\n",
                "\"orders\",\"0\",\"10\"\n \"orders\" , 1, \" 2\"\n",
                "orders;0;10\norders;1;2\n",
                "sep=;\norders;0;10\norders;1;2\n",
                "orders\t0\t10\norders\t1\t2\n",
                "# before the deployment, at 10\ng,orders,0,10\ng,orders,1,2\n",
                "Topic,Partition,Offset\norders,0,10\norders,1,2\n",
                "NEW-OFFSET,TOPIC,PARTITION,NOTE\n10,orders,0,\n2,orders,1,stuck\n",
                "orders,0,99\norders,1,2\norders,0,10\n"
            })
    void untidyFilesGiveTheSameOffsets(String text) throws IOException {
        var expected = Map.of("g", Map.of(new TopicPartition("orders", 0), 10L, new TopicPartition("orders", 1), 2L));
        assertEquals(expected, OffsetsCsv.read(file(text, UTF_8), GROUP));
        for (var charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
            assertEquals(expected, OffsetsCsv.read(file("\ufeff" + text, charset), GROUP), charset::name);
        }
    }

    @Test
    void everyExportIsReadBack() throws IOException {
        var random = new Random(25);
        var pieces = List.of("a", ",", ";", "\"", " ", "\t", "\n", "#", "é", "\u001b", "7", "topic", "sep=");
        for (int round = 0; round < 200; round++) {
            Map<String, Map<TopicPartition, Long>> offsets = new HashMap<>();
            for (int i = 0; i < 3; i++) {
                var group = new StringBuilder();
                random.ints(1 + random.nextInt(5), 0, pieces.size()).forEach(at -> group.append(pieces.get(at)));
                var partition = new TopicPartition("t".repeat(1 + random.nextInt(40)), random.nextInt(100));
                offsets.put(group.toString(), Map.of(partition, random.nextLong(Long.MAX_VALUE)));
            }
            var out = new ByteArrayOutputStream();
            OffsetsCsv.write(offsets, true, new PrintStream(out, true, UTF_8));
            assertEquals(offsets, OffsetsCsv.read(file(out.toString(UTF_8), UTF_8), Optional.empty()));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "orders,1 | \"orders,1\" is not",
                "g,orders,1,1,000 | is not",
                "orders,1,1.2E+7 | not \"1.2E+7\"",
                "orders,1,-1 | not \"-1\"",
                "orders,99999999999,1 | The partition must be",
                "orders,1,1,000 | is not TOPIC,PARTITION,OFFSET"
            })
    void aBadRowIsNamed(String row, String cause) throws IOException {
        String file = file("orders,0,1\n\n" + row + "\n", UTF_8);
        String message = assertThrows(IOException.class, () -> OffsetsCsv.read(file, GROUP))
                .getMessage();
        assertTrue(message.startsWith(file + ", line 3: ") && message.contains(cause), message);
    }

    @Test
    void rowsWithoutAGroupNeverResetSeveralGroups() throws IOException {
        String file = file("orders,0,1\n", UTF_8);
        assertTrue(assertThrows(IOException.class, () -> OffsetsCsv.read(file, Optional.empty()))
                .getMessage()
                .contains("exactly one --group"));
    }

    @Test
    void aMissingFileGetsASentence() {
        String file = folder.resolve("nope.csv").toString();
        assertEquals(
                "There is no file " + file + ".",
                assertThrows(IOException.class, () -> OffsetsCsv.read(file, GROUP))
                        .getMessage());
    }
}
