package io.barnabas.broker.tool.terminal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

import io.barnabas.broker.client.ClientPlatform;
import io.barnabas.broker.client.producer.TopicWriter.Placement;
import io.barnabas.protocol.record.Header;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

/** Reads a text in which each line is a record: headers if there are any, the key if there is one, and the value. */
public final class RecordLines implements AutoCloseable {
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
    public record Line(long number, ByteBuffer key, ByteBuffer value, List<Header> headers, Placement placement) {
        public Line(long number, ByteBuffer key, ByteBuffer value, List<Header> headers) {
            this(number, key, value, headers, Placement.FREE);
        }
    }

    private static final int MAX_QUOTED_BYTES = 200;
    private static final ByteBuffer BYTE_ORDER_MARK = UTF_8.encode("\uFEFF");

    private final byte[] keySeparator;
    private final byte[] headersDelimiter;
    private final Pattern headersSeparator;
    private final byte[] headerKeySeparator;
    private final byte[] nullMarker;
    private final boolean lenient;
    private final LineInput input;
    private boolean skipsByteOrderMark;
    private boolean joinsJson;
    private long number;
    /** The record that {@link #next} returns, or its first line while its JSON is open. */
    private Line pending;

    private IndentedJson openJson;

    public RecordLines(InputStream in, Format format, ClientPlatform platform) {
        keySeparator = bytes(format.keySeparator());
        headersDelimiter = bytes(format.headersDelimiter());
        // ISO 8859-1 has a character for each byte, so every byte stays as it is.
        headersSeparator = Pattern.compile(new String(bytes(format.headersSeparator()), ISO_8859_1));
        headerKeySeparator = bytes(format.headerKeySeparator());
        nullMarker = bytes(format.nullMarker());
        lenient = format.lenient();
        input = new LineInput(in, platform);
    }

    private static byte[] bytes(String text) {
        return text == null ? null : text.getBytes(UTF_8);
    }

    /** Leaves out the mark that some editors put at the beginning of a file. */
    public void skipByteOrderMark() {
        skipsByteOrderMark = true;
    }

    /** Lets a value go on in the next lines while a JSON object or array is open. */
    public void joinJson() {
        joinsJson = true;
    }

    /**
     * Waits a while for the next record or the end, and returns whether {@link #next} can be called.
     *
     * @throws IllegalArgumentException with a sentence if a line is invalid
     */
    boolean await(int maxWaitMs) throws IOException {
        while (input.await(maxWaitMs)) {
            byte[] line = input.take();
            number++;
            if (openJson == null) {
                pending = line == null ? null : split(line);
                openJson = joinsJson && pending != null ? IndentedJson.begin(number, pending.value()) : null;
            } else if (openJson.endsWith(line)) {
                pending = new Line(pending.number(), pending.key(), openJson.text(), pending.headers());
                openJson = null;
            }
            if (openJson == null) {
                return true;
            }
        }
        return false;
    }

    /** Returns the record that {@link #await} has announced; null at the end. */
    Line next() {
        var taken = pending;
        pending = null;
        return taken;
    }

    private Line split(byte[] line) {
        int from = number == 1 && skipsByteOrderMark && beginsWithMark(line) ? BYTE_ORDER_MARK.remaining() : 0;
        int headersEnd = find(headersDelimiter, line, from, "headers delimiter");
        int keyFrom = headersEnd < 0 ? from : headersEnd + headersDelimiter.length;
        int keyEnd = find(keySeparator, line, keyFrom, "key separator");
        int valueFrom = keyEnd < 0 ? keyFrom : keyEnd + keySeparator.length;
        return new Line(
                number,
                keyEnd < 0 ? null : content(line, keyFrom, keyEnd),
                content(line, valueFrom, line.length),
                headersEnd < 0 ? List.of() : headers(content(line, from, headersEnd)));
    }

    private static boolean beginsWithMark(byte[] line) {
        return ByteBuffer.wrap(line, 0, Math.min(line.length, BYTE_ORDER_MARK.remaining()))
                .equals(BYTE_ORDER_MARK);
    }

    private int find(byte[] separator, byte[] line, int from, String name) {
        int at = separator == null ? -1 : indexOf(separator, line, from);
        if (separator != null && at < 0 && !lenient) {
            throw new IllegalArgumentException("No " + name + " found on line number " + number + ": " + quote(line));
        }
        return at;
    }

    private static int indexOf(byte[] part, byte[] text, int from) {
        for (int at = from; at + part.length <= text.length; at++) {
            if (Arrays.equals(text, at, at + part.length, part, 0, part.length)) {
                return at;
            }
        }
        return -1;
    }

    private ByteBuffer content(byte[] text, int from, int to) {
        boolean isNull = nullMarker != null && Arrays.equals(text, from, to, nullMarker, 0, nullMarker.length);
        return isNull ? null : ByteBuffer.wrap(text, from, to - from).slice();
    }

    private List<Header> headers(ByteBuffer text) {
        List<Header> headers = new ArrayList<>();
        if (text == null) {
            return headers;
        }
        for (var characters : headersSeparator.split(ISO_8859_1.decode(text), 0)) {
            byte[] pair = characters.getBytes(ISO_8859_1);
            int end = indexOf(headerKeySeparator, pair, 0);
            if (end < 0 && !lenient) {
                throw new IllegalArgumentException(
                        "No header key separator found in pair " + quote(pair) + " on line number " + number);
            }
            var name = end < 0 ? ByteBuffer.wrap(pair) : content(pair, 0, end);
            if (name == null) {
                throw new IllegalArgumentException("The name of a header on line number " + number + " is null");
            }
            headers.add(new Header(name, end < 0 ? null : content(pair, end + headerKeySeparator.length, pair.length)));
        }
        return headers;
    }

    private static String quote(byte[] text) {
        int shown = Math.min(text.length, MAX_QUOTED_BYTES);
        return "'" + new String(text, 0, shown, UTF_8) + (shown < text.length ? "'..." : "'");
    }

    @Override
    public void close() {
        input.close();
    }
}
