package io.barnabas.broker.tool.mirror.copy;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ScramPasswordFileTest {
    @Test
    void takesPasswordsAsTheyAreWritten() throws IOException {
        var passwords = ScramPasswordFile.parse(
                "# users\r\n\r\nalice = a=b\\n#1 2\u00a0\rbob=p\u00e4ss\nbob=p\u00e4ss", "file");
        assertEquals(Optional.of("a=b\\n#1 2"), passwords.of("alice"));
        assertEquals(Optional.of("p\u00e4ss"), passwords.of("bob"));
        assertEquals(List.of(4), passwords.lines("bob"::equals));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "secret",
                "bob:secret",
                "=secret",
                "secret=",
                "bob=\"secret\"",
                "bob=sec\u200bret",
                "bob=sec\u00a0ret",
                "bob=secret  # since May",
                "alice=secret"
            })
    void namesTheLineOfAMistakeButNoPassword(String line) {
        var message = assertThrows(IOException.class, () -> ScramPasswordFile.parse("alice=first\n" + line, "file"))
                .getMessage();
        assertTrue(message.startsWith("Line 2 of file "), message);
        assertFalse(message.contains("sec") || message.contains("first"), message);
    }

    @Test
    void refusesAFileWithoutUsers() {
        assertThrows(IOException.class, () -> ScramPasswordFile.parse("# none\n", "file"));
    }
}
