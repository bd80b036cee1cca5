package io.barnabas.broker.tool.terminal;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;

import org.apache.commons.io.input.ReaderInputStream;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

/** Spreadsheets and Windows PowerShell save text as UTF-16, whose bytes cannot be cut into lines. */
public final class Utf8Input {
    private Utf8Input() {}

    /** Converts a stream that begins with the byte order mark of UTF-16. Other streams keep their bytes. */
    public static InputStream of(InputStream raw) throws IOException {
        var in = new BufferedInputStream(raw);
        in.mark(2);
        int first = in.read();
        // The second byte is read only after half a mark, because a person may not have typed it yet.
        boolean isUtf16 = (first == 0xff && in.read() == 0xfe) || (first == 0xfe && in.read() == 0xff);
        in.reset();
        return isUtf16
                ? ReaderInputStream.builder()
                        .setReader(new InputStreamReader(in, UTF_16))
                        .setCharset(UTF_8)
                        .get()
                : in;
    }
}
