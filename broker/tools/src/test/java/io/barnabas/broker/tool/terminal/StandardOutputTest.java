package io.barnabas.broker.tool.terminal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

class StandardOutputTest {
    @ParameterizedTest
    @CsvSource({"No space left on device, 1, The output is incomplete: No space left on device.", "Broken pipe, 0, ''"})
    void missingOutputIsAnErrorUnlessTheReaderHasLeft(String cause, int code, String message) {
        var output = new StandardOutput(new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException(cause);
            }
        });
        var err = new ByteArrayOutputStream();
        var out = Streams.writingTo(output).out();

        out.println("record");
        out.flush();

        assertEquals(code, output.exitCode(0, new PrintStream(err, true, UTF_8)));
        assertEquals(message, err.toString(UTF_8).strip());
    }
}
