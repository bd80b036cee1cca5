package io.barnabas.broker.http;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

import static java.nio.charset.StandardCharsets.UTF_8;

/** A complete response. The server adds the length, and leaves the body out for HEAD. */
public final class HttpReply {

    private final int status;
    private final Map<String, String> headers = new LinkedHashMap<>();
    private final ByteBuffer body;

    /** The body is not copied, and must not change any more. */
    public HttpReply(int status, String contentType, ByteBuffer body) {
        this.status = status;
        this.body = body;
        headers.put("Content-Type", contentType);
    }

    /** A response of lines, of which the last one has no line break. */
    public static HttpReply text(int status, String text) {
        return new HttpReply(status, "text/plain; charset=utf-8", ByteBuffer.wrap((text + "\n").getBytes(UTF_8)));
    }

    /** Sets a header, and returns this object. */
    public HttpReply with(String name, String value) {
        if (value.indexOf('\r') >= 0 || value.indexOf('\n') >= 0) {
            throw new IllegalArgumentException("The header " + name + " has a line break");
        }
        headers.put(name, value);
        return this;
    }

    public int status() {
        return status;
    }

    public Map<String, String> headers() {
        return Collections.unmodifiableMap(headers);
    }

    public ByteBuffer body() {
        return body.duplicate();
    }
}
