package io.barnabas.broker.http;

import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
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
    /** Forms are read only below this path, so that other requests keep none while they wait. */
    public static final String FORMS_PATH = "/api/actions/";

    static final int MAX_FORM_BYTES = 1 << 20;
    static final int MAX_HEADERS = 200;

    private static final Pattern AMPERSAND = Pattern.compile("&");
    private static final String TOKEN = "[-!#$%&'*+.^_`|~0-9A-Za-z]++";
    private static final Pattern REQUEST_LINE = Pattern.compile("(" + TOKEN + ") ([^\\x00-\\x20]++) (HTTP/1\\.[01])");
    private static final Pattern HEADER = Pattern.compile("(" + TOKEN + "):([^\\x00\\r]*+)");
    private static final Pattern LINE_END = Pattern.compile("\r?\n");

    public HttpCall(InetSocketAddress from, String method, URI uri, String protocol, Map<String, String> headers) {
        this(from, Optional.empty(), method, uri, protocol, headers, Map.of(), ByteBuffer.allocate(0));
    }

    /**
     * Reads the request line and the headers (RFC 9112).
     *
     * @throws IllegalArgumentException with a sentence for the client, which quotes nothing
     */
    public static HttpCall parse(String head, InetSocketAddress from) {
        var lines = LINE_END.split(head.strip(), MAX_HEADERS + 2);
        var first = REQUEST_LINE.matcher(lines[0]);
        if (!first.matches()) {
            throw new IllegalArgumentException("This port expects HTTP/1.1.");
        }
        if (lines.length > MAX_HEADERS + 1) {
            throw new IllegalArgumentException("A request may have at most " + MAX_HEADERS + " headers.");
        }
        var headers = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
        for (int i = 1; i < lines.length; i++) {
            var header = HEADER.matcher(lines[i]);
            if (!header.matches()) {
                throw new IllegalArgumentException("A header is malformed.");
            }
            var value = header.group(2).strip();
            var earlier = headers.putIfAbsent(header.group(1), value);
            // A proxy may believe the other one, and the body would then pass for a request.
            if (earlier != null && !earlier.equals(value) && header.group(1).equalsIgnoreCase("Content-Length")) {
                throw new IllegalArgumentException("The request has two lengths.");
            }
        }
        return new HttpCall(from, first.group(1), uriOf(first.group(2)), first.group(3), headers);
    }

    private static URI uriOf(String target) {
        try {
            var uri = new URI(target);
            if (uri.getPath() != null) {
                return uri;
            }
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("The URL is malformed.", e);
        }
        throw new IllegalArgumentException("The URL has no path.");
    }

    /** Null if the request has no such header. */
    public String header(String name) {
        return headers.get(name);
    }

    /** The size of the form that follows the head; 0 if none does. */
    int formBytes() {
        if (!method.equals("POST")
                || !uri.getPath().startsWith(FORMS_PATH)
                || !headers.getOrDefault("Content-Type", "").startsWith("application/x-www-form-urlencoded")) {
            return 0;
        }
        var length = headers.getOrDefault("Content-Length", "0");
        if (!length.matches("\\d{1,9}")
                || Integer.parseInt(length) > MAX_FORM_BYTES
                || headers.containsKey("Transfer-Encoding")) {
            throw new IllegalArgumentException(
                    "A form needs a Content-Length of at most " + MAX_FORM_BYTES + " bytes.");
        }
        return Integer.parseInt(length);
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

    /** Whether another request may follow on the connection. None does after a body. */
    boolean keepsConnection() {
        return protocol.equals("HTTP/1.1")
                && !headers.getOrDefault("Connection", "")
                        .toLowerCase(Locale.ROOT)
                        .contains("close")
                && headers.getOrDefault("Content-Length", "0").equals("0")
                && !headers.containsKey("Transfer-Encoding");
    }

    /** The headers may have passwords. */
    @Override
    public String toString() {
        return method + " " + uri.getRawPath();
    }
}
