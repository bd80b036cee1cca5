package io.barnabas.compat.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

import io.barnabas.compat.cluster.KafkaAnswers.Mode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

class KafkaAnswersTest {
    private static final List<String> ANSWERS = List.of("first\nsecond\n", "");

    @TempDir
    Path folder;

    private List<String> get(Mode mode, List<String> ofKafka) {
        return new KafkaAnswers(mode, folder, "AnIT")
                .get("a b", () -> ofKafka != null ? ofKafka : fail("Kafka is asked"));
    }

    @Test
    void whatKafkaHasAnsweredIsReplayedWithoutIt() {
        assertEquals(ANSWERS, get(Mode.RECORD, ANSWERS));
        assertEquals(ANSWERS, get(Mode.REPLAY, null));
        assertEquals(ANSWERS, get(Mode.CHECK, ANSWERS));
    }

    @Test
    void aMissingFileFailsAndIsNotWritten() throws IOException {
        for (var mode : List.of(Mode.REPLAY, Mode.CHECK)) {
            var failure = assertThrows(AssertionError.class, () -> get(mode, ANSWERS));
            assertTrue(failure.getMessage().contains("bin/record-kafka AnIT"), failure::getMessage);
        }
        try (var files = Files.list(folder)) {
            assertEquals(List.of(), files.toList());
        }
    }

    @Test
    void aFileThatIsNoLongerTrueFailsTheCheck() {
        get(Mode.RECORD, ANSWERS);
        for (var other : List.of(List.of("first\nthird\n", ""), ANSWERS.subList(0, 1))) {
            assertThrows(AssertionError.class, () -> get(Mode.CHECK, other));
        }
    }

    @Test
    void twoScenariosCannotShareAFile() {
        get(Mode.RECORD, ANSWERS);
        assertThrows(AssertionError.class, () -> get(Mode.RECORD, ANSWERS));
    }

    @Test
    void everyTextSurvivesTheFileAlsoWithTheLineEndsOfWindows() {
        var random = new Random(1);
        var pieces = List.of("a", " ", "\n", "\r", "\0", ">", "|", "%", "%0041", "$1", "\\", "ü", "😀", "\u2028");
        for (int round = 0; round < 1_000; round++) {
            var answers = Stream.generate(() -> String.join(
                            "",
                            random.ints(random.nextInt(6), 0, pieces.size())
                                    .mapToObj(pieces::get)
                                    .toList()))
                    .limit(random.nextInt(4))
                    .toList();
            var text = AnswerFile.format(answers);
            assertEquals(answers, AnswerFile.parse(text));
            assertEquals(answers, AnswerFile.parse(text.replace("\n", "\r\n")));
        }
    }
}
