package io.barnabas.broker.client.http;

import java.net.URI;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

import static java.nio.charset.StandardCharsets.UTF_8;

/** An HTTP request. A user in its URL is not sent. */
public record OutgoingRequest(String method, URI uri, Map<String, String> headers, ByteBuffer body) {
    public static OutgoingRequest of(String method, URI uri, String acceptedType) {
        return new OutgoingRequest(method, uri, Map.of("Accept", acceptedType), ByteBuffer.allocate(0));
    }

    public OutgoingRequest withHeaders(Map<String, String> more) {
        var all = new HashMap<>(headers);
        all.putAll(more);
        return new OutgoingRequest(method, uri, all, body);
    }

    public OutgoingRequest withBody(String type, byte[] bytes) {
        return new OutgoingRequest(method, uri, headers, ByteBuffer.wrap(bytes))
                .withHeaders(Map.of("Content-Type", type));
    }

    /** Encodes one segment of a path, or one value of a query. */
    public static String escaped(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }

    public static boolean usesTls(URI uri) {
        return "https".equalsIgnoreCase(uri.getScheme());
    }

    /** An empty body counts too, because it needs its length. */
    boolean hasBody() {
        return headers.containsKey("Content-Type");
    }

    /** The JDK would show the user to a proxy. */
    URI uriWithoutUser() {
        return URI.create(shown(uri) + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery()));
    }

    private static String hostAndPort(URI uri) {
        var authority = Objects.toString(uri.getRawAuthority(), "");
        return authority.substring(authority.lastIndexOf('@') + 1);
    }

    /** Leaves out the user and the query, which can hold secrets. */
    public static String shown(URI uri) {
        return uri.getScheme() + "://" + hostAndPort(uri) + uri.getRawPath();
    }

    @Override
    public String toString() {
        return shown(uri);
    }
}
