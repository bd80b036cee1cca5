package io.barnabas.broker.client.doctor;

import java.util.List;

import io.barnabas.broker.text.ShellSyntax;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Any client can choose the name of a group, and an administrator pastes it. */
class RemedyTest {
    private static Remedy of(String group) {
        return Remedy.on("Look at it.", "group describe", List.of(group));
    }

    @Test
    void aNameWithInvisibleCharactersGetsNoCommand() {
        for (int invisible : List.of(0, 3, 9, 10, 0x1b, 0x200b, 0x202e)) {
            var json = of("bill" + Character.toString(invisible) + "ing").json(List.of(), ShellSyntax.POSIX);
            assertNull(json.get("command"));
            assertTrue(json.get("advice").toString().contains("invisible characters"));
        }
    }

    @Test
    void cmdAndPowerShellGetDoubleQuotes() {
        var options = List.of("--command-config", "conf\\admin.properties");
        assertEquals(
                "barnabas group describe \"my group\" --command-config conf\\admin.properties",
                of("my group").json(options, ShellSyntax.WINDOWS).get("command"));
        assertEquals(
                "barnabas group describe \"my group\" --command-config \"conf\\admin.properties\"",
                of("my group").json(options, ShellSyntax.ANY).get("command"));
    }

    @Test
    void aNameThatSomeShellWouldActOnGetsNoCommand() {
        for (var shell : List.of(ShellSyntax.WINDOWS, ShellSyntax.ANY)) {
            for (var name :
                    List.of("a&b", "a|b", "a>b", "a^b", "%a%", "!a!", "$a", "a`b", "a\"b", "a”b", "a b\\", "")) {
                var json = of(name).json(List.of(), shell);
                assertNull(json.get("command"), name);
                assertTrue(json.get("advice").toString().contains("cannot be quoted"), name);
            }
        }
    }

    @Test
    void noBackslashInsideQuotesCanEscapeTheirEnd() {
        assertEquals(
                "barnabas group describe 'a\\.b'\\\\''\"'\"'c'\\\\''",
                of("a\\.b\\'c\\").command(List.of()).orElseThrow());
    }
}
