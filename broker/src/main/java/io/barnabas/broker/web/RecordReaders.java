package io.barnabas.broker.web;

import java.util.Locale;
import java.util.regex.Pattern;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.http.HttpCall;

/** The users who may read records on the web page ({@code admin.page.records}). */
public enum RecordReaders {
    /** Only users on the broker's own machine, and not those who connect through a proxy there. */
    LOCAL,
    ALL,
    NONE;

    private static final Pattern PROXY_HEADER =
            Pattern.compile("Via|Forwarded|X-Forwarded-.*|X-Real-Ip", Pattern.CASE_INSENSITIVE);

    /** Where visitors log in, their ACLs decide, unless the operator has set the key. */
    static RecordReaders of(BrokerConfig config, PageAccess access) {
        if (!access.mechanisms().isEmpty() && !config.isSet("admin.page.records")) {
            return ALL;
        }
        return valueOf(config.text("admin.page.records").orElseThrow().toUpperCase(Locale.ROOT));
    }

    boolean include(HttpCall visitor) {
        return switch (this) {
            case ALL -> true;
            case NONE -> false;
            case LOCAL -> visitor.from().getAddress().isLoopbackAddress() && !comesThroughProxy(visitor);
        };
    }

    /** Unless it is configured to add headers, nginx can only be recognised by its old version of HTTP. */
    private static boolean comesThroughProxy(HttpCall visitor) {
        return visitor.protocol().equals("HTTP/1.0")
                || visitor.headers().keySet().stream().anyMatch(PROXY_HEADER.asMatchPredicate());
    }
}
