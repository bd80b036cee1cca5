package io.barnabas.broker.tool.command;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;

import io.barnabas.broker.tool.terminal.Streams;
import io.barnabas.protocol.ApiException;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class StopQuestionTest {
    private final PipedOutputStream keyboard = new PipedOutputStream();
    private final ByteArrayOutputStream screen = new ByteArrayOutputStream();
    private final StopQuestion question;

    StopQuestionTest() throws IOException {
        var out = new PrintStream(screen, true, UTF_8);
        question = new StopQuestion(new Streams(new PipedInputStream(keyboard), out, out, true));
    }

    private boolean type(String text) throws IOException {
        keyboard.write(text.getBytes(UTF_8));
        return question.getAsBoolean();
    }

    @Test
    void onlyAYesAfterTheQuestionCounts() throws IOException {
        assertFalse(type("yes\n"));
        assertFalse(type(""));
        assertFalse(type("\n"));
        assertEquals(2, screen.toString(UTF_8).lines().count());
        assertFalse(type(" Y"));
        assertTrue(type("es\r\n"));
    }

    @Test
    void noCancels() throws IOException {
        assertFalse(type(""));
        assertThrows(ApiException.class, () -> type("no\n"));
    }
}
