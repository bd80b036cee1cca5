package io.barnabas.broker.groupview;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

import io.barnabas.broker.client.admin.RebalanceTables;
import io.barnabas.broker.http.HttpReply;

/** Reads the URLs of the text pages about groups. */
public final class GroupRoutes {
    /** The routes that {@link #page} serves. The id of a group may contain slashes. */
    public static final List<String> PATHS = List.of("/groups", "/groups/{rest...}");

    private static final String GROUPS = "/groups";
    private static final String REBALANCES = "/rebalances";
    private static final Pattern LIMIT = Pattern.compile("limit=(\\d{1,6})");

    /** A page of lines, of which the last one has no line break. */
    public record Answer(int status, String text) {
        public HttpReply reply() {
            return HttpReply.text(status, text);
        }
    }

    /** Creates the pages. */
    public interface Source {
        Answer all(int limit);

        Answer one(String groupId);
    }

    private GroupRoutes() {}

    /** Whether {@link #page} may have a page for this path. */
    public static boolean includes(String path) {
        return path.equals(GROUPS) || path.startsWith(GROUPS + "/");
    }

    /** Null if there is no such page. */
    public static Answer page(String path, String query, Source source) {
        if (path.equals(GROUPS)) {
            int limit = limit(query);
            return limit >= 1 && limit <= RebalanceTables.HIGHEST_LIMIT
                    ? source.all(limit)
                    : new Answer(
                            400,
                            "Use /groups?limit=N to show at most N groups, from 1 to " + RebalanceTables.HIGHEST_LIMIT
                                    + ".");
        }
        boolean ofOne = path.startsWith(GROUPS + "/")
                && path.endsWith(REBALANCES)
                && path.length() > GROUPS.length() + 1 + REBALANCES.length();
        return ofOne ? one(path.substring(GROUPS.length() + 1, path.length() - REBALANCES.length()), source) : null;
    }

    /** The limit that the query asks for; 0 if the query is not valid. */
    private static int limit(String query) {
        if (query == null || query.isEmpty()) {
            return RebalanceTables.DEFAULT_LIMIT;
        }
        var asked = LIMIT.matcher(query);
        return asked.matches() ? Integer.parseInt(asked.group(1)) : 0;
    }

    private static Answer one(String escaped, Source source) {
        String id;
        try {
            id = URLDecoder.decode(escaped.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return new Answer(400, "The group id in the URL is not escaped correctly: " + e.getMessage());
        }
        return source.one(id);
    }
}
