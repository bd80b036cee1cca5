package io.barnabas.broker.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.barnabas.broker.client.security.JaasLookup;
import io.barnabas.broker.client.security.SettingsException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ClientPropertiesTest {
    private static final String FILE = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\n"
            + "sasl.jaas.config=" + JaasLookup.SCRAM_MODULE + " required username=\"mirror\" password=\"secret\";\n";

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "=SASL_PLAINTEXT|=\"SASL_PLAINTEXT\"|security.protocol is in quotes",
                "=SCRAM-SHA-512|='SCRAM-SHA-512'|sasl.mechanism is in quotes",
                "=SASL_PLAINTEXT|=SASL_PLAINTEXT # no TLS|security.protocol includes what follows its #",
                "Module required|Module\u00a0required|sasl.jaas.config has a no-break space",
                "\"mirror\"|\u201cmirror\u201d|sasl.jaas.config has curly quotes"
            })
    void namesTheTypoInAValueThatLooksRight(String right, String wrong, String cause) throws IOException {
        var message = refusalOf(FILE.replace(right, wrong));
        assertTrue(message.contains("The value of " + cause), message);
        assertFalse(message.contains("secret"), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n  ", " \\ \n  "})
    void saysHowALoginGoesOnInTheNextLine(String lineBreak) throws IOException {
        var message = refusalOf(FILE.replace(" password", lineBreak + "password"));
        assertTrue(message.contains("To go on in the next line, end the line with \\"), message);
        assertFalse(message.contains("secret"), message);
    }

    @Test
    void blamesNoOtherValue() throws IOException {
        assertEquals(
                "security.protocol must be PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL.",
                refusalOf(FILE.replace("SASL_PLAINTEXT", "voil\u00e0") + "client.id=\"quoted\""));
    }

    private String refusalOf(String text) throws IOException {
        var values = ClientProperties.read(
                Files.writeString(folder.resolve("client.properties"), text).toString());
        return assertThrows(SettingsException.class, () -> ClientProperties.security(values))
                .getMessage();
    }
}
