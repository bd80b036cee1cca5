package io.barnabas.broker.http;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

/** A complete response. The server adds the length, and leaves the body out for HEAD. */
public final class HttpReply {
    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
            .withZone(ZoneOffset.UTC);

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

    /** The status line and the headers. The response to HEAD has no length, because its body may not be computed. */
    byte[] head(boolean hasBody, boolean isLast) {
        var text = new StringBuilder("HTTP/1.1 " + status + " " + reason() + "\r\n");
        text.append("Date: ").append(DATE.format(Instant.now())).append("\r\n");
        headers.forEach(
                (name, value) -> text.append(name).append(": ").append(value).append("\r\n"));
        if (hasBody) {
            text.append("Content-Length: ").append(body.remaining()).append("\r\n");
        }
        return text.append(isLast ? "Connection: close\r\n\r\n" : "\r\n")
                .toString()
                .getBytes(ISO_8859_1);
    }

    private String reason() {
        return switch (status) {
            case 200 -> "OK";
            case 400 -> "Bad Request";
            case 401 -> "Unauthorized";
            case 403 -> "Forbidden";
            case 404 -> "Not Found";
            case 405 -> "Method Not Allowed";
            case 409 -> "Conflict";
            case 429 -> "Too Many Requests";
            case 500 -> "Internal Server Error";
            case 503 -> "Service Unavailable";
            default -> "";
        };
    }
}
