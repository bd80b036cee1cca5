package io.barnabas.broker.tool.terminal;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

import io.barnabas.protocol.record.Header;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

/** Reads a text in which each line is a record: headers if there are any, the key if there is one, and the value. */
public final class RecordLines {
    /**
     * The format of the lines.
     *
     * @param keySeparator ends the key; null if there are no keys
     * @param headersDelimiter ends the headers, which come first; null if there are none
     * @param headersSeparator regular expression for the text between two headers
     * @param headerKeySeparator ends the name of a header
     * @param nullMarker a key, value or header with this text is null; null for none
     * @param lenient whether a line without a separator is a value
     */
    public record Format(
            String keySeparator,
            String headersDelimiter,
            String headersSeparator,
            String headerKeySeparator,
            String nullMarker,
            boolean lenient) {

        public static Format of(String keySeparator) {
            return new Format(keySeparator, null, ",", ":", null, false);
        }
    }

    /** One line; key, value and the values of headers may be null. */
    public record Line(ByteBuffer key, ByteBuffer value, List<Header> headers) {}

    private static final int BUFFER_CHARS = 1 << 16;

    private final BufferedReader in;
    private final String keySeparator;
    private final String headersDelimiter;
    private final Pattern headersSeparator;
    private final String headerKeySeparator;
    private final String nullMarker;
    private final boolean lenient;
    private long number;

    public RecordLines(InputStream in, Format format) {
        this.in = new BufferedReader(new InputStreamReader(in, ISO_8859_1), BUFFER_CHARS);
        keySeparator = bytes(format.keySeparator());
        headersDelimiter = bytes(format.headersDelimiter());
        headersSeparator = Pattern.compile(bytes(format.headersSeparator()));
        headerKeySeparator = bytes(format.headerKeySeparator());
        nullMarker = bytes(format.nullMarker());
        lenient = format.lenient();
    }

    /** All text is handled as ISO 8859-1, which has a character for each byte: so every byte stays as it is. */
    private static String bytes(String text) {
        return text == null ? null : new String(text.getBytes(UTF_8), ISO_8859_1);
    }

    /** Whether the next line can be read without waiting for input. */
    public boolean ready() throws IOException {
        return in.ready();
    }

    /**
     * Reads the next line; null at the end.
     *
     * @throws IllegalArgumentException with a sentence if a separator is missing
     */
    public Line next() throws IOException {
        String line = in.readLine();
        number++;
        if (line == null) {
            return null;
        }
        int headersEnd = find(headersDelimiter, line, 0, "headers delimiter");
        int keyFrom = headersEnd < 0 ? 0 : headersEnd + headersDelimiter.length();
        int keyEnd = find(keySeparator, line, keyFrom, "key separator");
        int valueFrom = keyEnd < 0 ? keyFrom : keyEnd + keySeparator.length();
        return new Line(
                keyEnd < 0 ? null : content(line.substring(keyFrom, keyEnd)),
                content(line.substring(valueFrom)),
                headersEnd < 0 ? List.of() : headers(line.substring(0, headersEnd)));
    }

    private int find(String separator, String line, int from, String name) {
        int at = separator == null ? -1 : line.indexOf(separator, from);
        if (separator != null && at < 0 && !lenient) {
            throw new IllegalArgumentException(
                    "No " + name + " found on line number " + number + ": '" + text(line) + "'");
        }
        return at;
    }

    private ByteBuffer content(String text) {
        return text.equals(nullMarker) ? null : ISO_8859_1.encode(text);
    }

    private List<Header> headers(String text) {
        List<Header> headers = new ArrayList<>();
        if (text.equals(nullMarker)) {
            return headers;
        }
        for (var pair : headersSeparator.split(text)) {
            int end = pair.indexOf(headerKeySeparator);
            if (end < 0 && !lenient) {
                throw new IllegalArgumentException(
                        "No header key separator found in pair '" + text(pair) + "' on line number " + number);
            }
            String name = end < 0 ? pair : pair.substring(0, end);
            if (name.equals(nullMarker)) {
                throw new IllegalArgumentException("The name of a header on line number " + number + " is null");
            }
            headers.add(new Header(
                    ISO_8859_1.encode(name),
                    end < 0 ? null : content(pair.substring(end + headerKeySeparator.length()))));
        }
        return headers;
    }

    private static String text(String bytes) {
        return new String(bytes.getBytes(ISO_8859_1), UTF_8);
    }
}
