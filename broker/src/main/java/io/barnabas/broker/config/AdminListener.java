package io.barnabas.broker.config;

import java.util.regex.Pattern;

import io.barnabas.broker.client.connection.HostPort;

/** One entry of admin.listeners: {@code host:port}, which may begin with {@code http://} or {@code https://}. */
public record AdminListener(HostPort address, boolean usesTls) {
    /** The name in keys that begin with {@code listener.name.}. */
    public static final String NAME = "ADMIN";

    private static final Pattern SCHEME = Pattern.compile("(?i)^http(s?)://");

    /** Reads an entry, and throws a {@link ConfigException} if it has another form. */
    public static AdminListener parse(String text) {
        var scheme = SCHEME.matcher(text);
        boolean usesTls = scheme.find() && !scheme.group(1).isEmpty();
        var address = HostPort.parse(scheme.replaceFirst(""));
        if (address == null) {
            throw new ConfigException("Invalid value " + text
                    + " for configuration admin.listeners: Expected host:port or https://host:port");
        }
        return new AdminListener(address, usesTls);
    }

    /** The URL of the page, once the port is bound. */
    public String url(int port) {
        return (usesTls ? "https://" : "http://") + new HostPort(address.host(), port);
    }
}
