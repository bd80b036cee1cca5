package io.barnabas.broker.web;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.HexFormat;
import java.util.Map;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Converts keys and values for the page: to text if they are UTF-8, otherwise to hexadecimal. Long ones are cut. */
final class ShownBytes {
    /** The most bytes of a value that is shown in a list. */
    static final int PREVIEW = 4 << 10;
    /** The most bytes of a value that is shown alone. */
    static final int WHOLE = 1 << 20;

    private ShownBytes() {}

    /** Returns null for null. */
    static Map<String, Object> of(ByteBuffer bytes, int maxBytes, int maxHexBytes) {
        if (bytes == null) {
            return null;
        }
        int sizeBytes = bytes.remaining();
        var part = bytes.duplicate();
        part.limit(part.position() + Math.min(sizeBytes, maxBytes));
        boolean cut = part.remaining() < sizeBytes;
        var text = CharBuffer.allocate(part.remaining());
        // If the cut has divided the last character, that character is left out.
        boolean isText = !UTF_8.newDecoder().decode(part, text, !cut).isError();
        if (isText) {
            return Answer.of("text", text.flip().toString(), "sizeBytes", sizeBytes, "cut", cut);
        }
        byte[] first = new byte[Math.min(part.limit() - bytes.position(), maxHexBytes)];
        bytes.duplicate().get(first);
        return Answer.of(
                "hex",
                HexFormat.ofDelimiter(" ").formatHex(first),
                "sizeBytes",
                sizeBytes,
                "cut",
                first.length < sizeBytes);
    }
}
