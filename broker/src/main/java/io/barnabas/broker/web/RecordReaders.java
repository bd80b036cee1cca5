package io.barnabas.broker.web;

import java.util.Locale;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.http.HttpCall;
import io.barnabas.broker.http.auth.PageAccess;

/** The users who may read records on the web page ({@code admin.page.records}). */
public enum RecordReaders {
    /** Only users on the broker's own machine, and not those who connect through a proxy there. */
    LOCAL,
    ALL,
    NONE;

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
            case LOCAL -> visitor.isLocal();
        };
    }
}
