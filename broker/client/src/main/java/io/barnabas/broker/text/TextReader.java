package io.barnabas.broker.text;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

/** Reads text that may begin with a byte order mark. Editors on Windows add one, and PowerShell writes UTF-16. */
public final class TextReader {
    public static final String BYTE_ORDER_MARK = "\uFEFF";

    private TextReader() {}

    /** Reads a stream to its end, as {@link #decode} does. The message for too many bytes begins with "it has". */
    public static String read(InputStream in, int maxBytes, Charset charset) throws IOException {
        var bytes = in.readNBytes(maxBytes + 1);
        if (bytes.length > maxBytes) {
            throw new IOException("it has more than " + maxBytes + " bytes");
        }
        return decode(bytes, charset);
    }

    /** Returns the text without its mark. The charset applies unless the mark is that of UTF-16. */
    public static String decode(byte[] bytes, Charset charset) {
        return hasUtf16Mark(bytes) ? new String(bytes, UTF_16) : withoutMark(new String(bytes, charset), charset);
    }

    public static boolean hasUtf16Mark(byte[] bytes) {
        int first = bytes.length < 2 ? 0 : ((bytes[0] & 0xff) << 8) | (bytes[1] & 0xff);
        return first == 0xfeff || first == 0xfffe;
    }

    /** Removes the mark of UTF-8 from the start of a text that was decoded with this charset. */
    public static String withoutMark(String text, Charset charset) {
        var mark = new String(BYTE_ORDER_MARK.getBytes(UTF_8), charset);
        return text.startsWith(mark) ? text.substring(mark.length()) : text;
    }
}
