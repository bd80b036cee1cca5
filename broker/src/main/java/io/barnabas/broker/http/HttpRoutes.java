package io.barnabas.broker.http;

import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The routes of a port. The first one that matches serves a request. Filled by one thread, then read by any. */
public final class HttpRoutes {
    private static final String REST = "...}";
    /** No route has as many. A URL of slashes would otherwise take far more heap than it has bytes. */
    private static final int MAX_SEGMENTS = 32;

    private final List<Row> rows = new ArrayList<>();
    private final ErrorFormat errors;
    private boolean ignoresExtraSlashes;

    /** How a service words the errors that the server finds, such as an unknown path or a body that is too large. */
    @FunctionalInterface
    public interface ErrorFormat {
        HttpReply reply(int status, String sentence);
    }

    /** A route, and the request with its path parameters. */
    public record Match(HttpRoute<?> route, HttpCall call) {}

    private record Row(HttpRoute<?> route, List<String> pattern) {}

    public HttpRoutes(ErrorFormat errors) {
        this.errors = errors;
    }

    /** Lets {@code //config/} mean {@code /config}, for clients that join URLs carelessly. */
    public HttpRoutes ignoringExtraSlashes() {
        ignoresExtraSlashes = true;
        return this;
    }

    public HttpRoutes add(HttpRoute<?> route) {
        rows.add(new Row(route, segments(route.path())));
        return this;
    }

    public HttpReply error(int status, String sentence) {
        return errors.reply(status, sentence);
    }

    /** Finds the route of a request, or throws {@link HttpRefusal} with 404 or 405. */
    public Match match(HttpCall call) {
        var path = call.uri().getRawPath();
        var segments = segments(ignoresExtraSlashes ? path.replaceAll("/(?=/|$)", "") : path);
        var allowed = new TreeSet<String>();
        for (var row : rows) {
            var parameters = parameters(row.pattern, segments);
            if (parameters.isPresent()) {
                if (row.route.serves(call)) {
                    return new Match(row.route, call.withPathParameters(parameters.get()));
                }
                allowed.add(row.route.method().equals("GET") ? "GET, HEAD" : row.route.method());
            }
        }
        var methods = String.join(", ", allowed);
        throw new HttpRefusal(
                allowed.isEmpty()
                        ? error(404, "There is no such path.")
                        : error(405, "This path serves only " + methods + ".").with("Allow", methods));
    }

    /** Splits before it decodes, so that {@code %2F} stays inside its segment. A plus is a blank only in a query. */
    private static List<String> segments(String rawPath) {
        return Stream.of(rawPath.substring(rawPath.startsWith("/") ? 1 : 0).split("/", MAX_SEGMENTS))
                .map(segment -> URLDecoder.decode(segment.replace("+", "%2B"), UTF_8))
                .toList();
    }

    /** Empty if the path does not match. */
    private static Optional<Map<String, String>> parameters(List<String> pattern, List<String> segments) {
        boolean takesRest = pattern.get(pattern.size() - 1).endsWith(REST);
        if (takesRest ? segments.size() < pattern.size() : segments.size() != pattern.size()) {
            return Optional.empty();
        }
        var found = new HashMap<String, String>();
        for (int i = 0; i < pattern.size(); i++) {
            var expected = pattern.get(i);
            if (expected.endsWith(REST)) {
                found.put(
                        expected.substring(1, expected.length() - REST.length()),
                        String.join("/", segments.subList(i, segments.size())));
            } else if (expected.startsWith("{") && !segments.get(i).isEmpty()) {
                found.put(expected.substring(1, expected.length() - 1), segments.get(i));
            } else if (!expected.equals(segments.get(i))) {
                return Optional.empty();
            }
        }
        return Optional.of(found);
    }
}
