package io.barnabas.broker.http;

import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

import javax.net.ssl.SSLSession;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * An HTTP request.
 *
 * @param protocol {@code HTTP/1.0} or {@code HTTP/1.1}
 * @param headers the first value of each, by a name in any case
 * @param body empty if there is none, or if the route takes none
 */
public record HttpCall(
        InetSocketAddress from,
        Optional<SSLSession> tls,
        String method,
        URI uri,
        String protocol,
        Map<String, String> headers,
        Map<String, String> pathParameters,
        ByteBuffer body) {

    private static final Pattern AMPERSAND = Pattern.compile("&");
    private static final Pattern PROXY_HEADER =
            Pattern.compile("Via|Forwarded|X-Forwarded-.*|X-Real-Ip", Pattern.CASE_INSENSITIVE);

    public HttpCall(InetSocketAddress from, String method, URI uri, String protocol, Map<String, String> headers) {
        this(from, Optional.empty(), method, uri, protocol, headers, Map.of(), ByteBuffer.allocate(0));
    }

    /** Null if the request has no such header. */
    public String header(String name) {
        return headers.get(name);
    }

    /** The decoded segment that {@code {name}} in the route's path has matched; null if the path has no such name. */
    public String pathParameter(String name) {
        return pathParameters.get(name);
    }

    /** The decoded values of a query parameter, in their order. One without {@code =} has the empty value. */
    public List<String> query(String name) {
        return AMPERSAND
                .splitAsStream(Objects.toString(uri.getRawQuery(), ""))
                .map(pair -> pair.split("=", 2))
                .filter(pair -> URLDecoder.decode(pair[0], UTF_8).equals(name))
                .map(pair -> pair.length == 2 ? URLDecoder.decode(pair[1], UTF_8) : "")
                .toList();
    }

    @Override
    public ByteBuffer body() {
        return body.duplicate();
    }

    /** The body as UTF-8. Malformed bytes become U+FFFD. */
    public String bodyText() {
        return new String(body.array(), body.arrayOffset() + body.position(), body.remaining(), UTF_8);
    }

    public HttpCall withBody(byte[] bytes) {
        return new HttpCall(from, tls, method, uri, protocol, headers, pathParameters, ByteBuffer.wrap(bytes));
    }

    HttpCall withPathParameters(Map<String, String> parameters) {
        return new HttpCall(from, tls, method, uri, protocol, headers, parameters, body);
    }

    public boolean isHead() {
        return method.equals("HEAD");
    }

    /** Whether the method is GET or HEAD. */
    public boolean isRead() {
        return method.equals("GET") || isHead();
    }

    /** Whether the client is on this machine, and does not connect through a proxy here. */
    public boolean isLocal() {
        // Unless it is configured to add headers, nginx can only be recognised by its old version of HTTP.
        return from.getAddress().isLoopbackAddress()
                && !protocol.equals("HTTP/1.0")
                && headers.keySet().stream().noneMatch(PROXY_HEADER.asMatchPredicate());
    }

    /** The headers may have passwords. */
    @Override
    public String toString() {
        return method + " " + uri.getRawPath();
    }
}
