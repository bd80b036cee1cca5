package io.barnabas.broker.tool.script;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.connection.Addresses;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.security.ClientSecurity;
import io.barnabas.broker.text.Spelling;
import io.barnabas.broker.tool.script.ClientKeys.Kind;
import io.barnabas.broker.tool.security.ClientFile;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

/**
 * Settings of Kafka's clients that somebody passes to a script. They are trimmed and checked as by those clients. An
 * unknown key only gets a warning. A setting that the script cannot obey is refused, if ignoring it could do harm.
 */
final class ClientSettings {

    private static final int API_TIMEOUT_MS = 60_000;

    private final Map<String, String> values = new TreeMap<>();

    private ClientSettings(Map<String, String> given) {
        given.forEach((key, value) -> values.put(key, value.trim()));
    }

    /**
     * Reads the settings of a script for administration.
     *
     * @param file the name of a properties file
     * @param pairs "key=value", which take precedence over the file
     */
    static ClientSettings read(ScriptCall call, Optional<String> file, List<String> pairs) throws IOException {
        var given = properties(file);
        given.putAll(pairs(pairs));
        return checked(call, Kind.ADMIN, given);
    }

    /**
     * Checks settings for a kind of client.
     *
     * @throws ApiException for an invalid value
     * @throws UnsupportedOperationException for a setting that is not supported
     */
    static ClientSettings checked(ScriptCall call, Kind kind, Map<String, String> given) {
        var settings = new ClientSettings(ClientFile.of(given).values());
        settings.values.forEach((key, value) -> {
            var expected = ClientKeys.objection(kind, key, value);
            if (expected.isPresent()) {
                throw invalid("Invalid value \"" + value + "\" for " + key + ": it must be " + expected.get() + ".");
            }
            if (!ClientKeys.isKnown(key)) {
                call.streams()
                        .err()
                        .println("WARN The client setting " + key + " is unknown and has no effect."
                                + Spelling.suggestion(key, ClientKeys.names()));
            }
        });
        settings.refuse(call, "security.providers");
        if (kind != Kind.ADMIN) {
            settings.refuse(call, "interceptor.classes");
        }
        return settings;
    }

    /** Refuses keys that have a value. */
    void refuse(ScriptCall call, String... keys) {
        for (var key : keys) {
            if (!get(key).orElse("").isEmpty()) {
                throw call.unsupported("the client setting " + key + "=" + values.get(key));
            }
        }
    }

    static ApiException invalid(String message) {
        return new ApiException(ErrorCode.INVALID_CONFIG, message);
    }

    /** The settings in a properties file; empty if there is no file. */
    static Map<String, String> properties(Optional<String> file) throws IOException {
        return file.isPresent() ? ClientFile.properties(file.get()) : new HashMap<>();
    }

    /** Parses "key=value". As in Kafka's scripts, a key alone has an empty value. */
    static Map<String, String> pairs(List<String> pairs) {
        Map<String, String> values = new HashMap<>();
        for (var pair : pairs) {
            String[] parts = pair.split("=", 2);
            values.put(parts[0], parts.length > 1 ? parts[1] : "");
        }
        return values;
    }

    /** These settings with one more. */
    ClientSettings with(String key, String value) {
        var changed = new HashMap<>(values);
        changed.put(key, value);
        return new ClientSettings(changed);
    }

    /**
     * Creates a client for administration, with the client id and the time limits of these settings.
     *
     * @param clientId used if the settings have none
     */
    Client adminClient(ScriptCall call, List<HostPort> bootstrap, String clientId) {
        int requestMs = count("request.timeout.ms", Client.REQUEST_TIMEOUT_MS);
        int limitMs = count("default.api.timeout.ms", Math.max(API_TIMEOUT_MS, requestMs));
        int responseMs = has("request.timeout.ms") ? requestMs : limitMs;
        return call.open(
                bootstrap,
                get("client.id").orElse(clientId),
                new Client.Limits(limitMs, limitMs, responseMs, limitMs),
                security(call));
    }

    /** Creates the client of a console script, whose writer or reader has time limits of its own. */
    Client consoleClient(ScriptCall call, String clientId, int responseMs) {
        call.require("bootstrap-server");
        try {
            var client = call.open(
                    Addresses.parse(call.value("bootstrap-server").orElseThrow(), 0),
                    get("client.id").orElse(clientId),
                    Client.Limits.within(responseMs),
                    security(call));
            client.onLongWait(call.streams().err()::println);
            return client;
        } catch (IllegalArgumentException e) {
            throw new UsageException(e.getMessage());
        }
    }

    private ClientSecurity security(ScriptCall call) {
        return call.closesLater(
                ClientFile.resolved(values).security(call.streams().err()::println));
    }

    boolean has(String key) {
        return values.containsKey(key);
    }

    Optional<String> get(String key) {
        return Optional.ofNullable(values.get(key));
    }

    boolean flag(String key, boolean otherwise) {
        return get(key).map(Boolean::parseBoolean).orElse(otherwise);
    }

    int count(String key, int otherwise) {
        return get(key).map(Integer::parseInt).orElse(otherwise);
    }

    long longCount(String key, long otherwise) {
        return get(key).map(Long::parseLong).orElse(otherwise);
    }
}
