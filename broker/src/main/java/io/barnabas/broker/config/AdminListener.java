package io.barnabas.broker.config;

import java.util.regex.Pattern;

import io.barnabas.broker.client.connection.HostPort;

/** One entry of admin.listeners or schema.registry.listeners: {@code host:port}, which may begin with {@code http://} or {@code https://}. */
public record AdminListener(HostPort address, boolean usesTls) {
    /** The name in keys that begin with {@code listener.name.}. */
    public static final String NAME = "ADMIN";

    /** The same for the schema registry. */
    public static final String REGISTRY_NAME = "REGISTRY";

    public static final String REGISTRY_KEY = "schema.registry.listeners";

    private static final Pattern SCHEME = Pattern.compile("(?i)^http(s?)://");

    /** Reads an entry, and throws a {@link ConfigException} if it has another form. */
    public static AdminListener parse(String text) {
        return parse("admin.listeners", text);
    }

    public static AdminListener parse(String key, String text) {
        var scheme = SCHEME.matcher(text);
        boolean usesTls = scheme.find() && !scheme.group(1).isEmpty();
        var address = HostPort.parse(scheme.replaceFirst("").replaceFirst("/$", ""));
        if (address == null) {
            throw new ConfigException("Invalid value " + text + " for configuration " + key
                    + ": Expected host:port or https://host:port");
        }
        return new AdminListener(address, usesTls);
    }

    /** Like {@link #url}, but with an address that can be dialled in place of one that means all interfaces. */
    public String localUrl(int port) {
        return address.host().matches("[0.]*|[0:]+")
                ? new AdminListener(new HostPort("localhost", port), usesTls).url(port)
                : url(port);
    }

    /** The URL of the page, once the port is bound. */
    public String url(int port) {
        return (usesTls ? "https://" : "http://") + new HostPort(address.host(), port);
    }
}
