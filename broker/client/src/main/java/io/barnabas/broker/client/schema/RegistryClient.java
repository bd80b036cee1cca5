package io.barnabas.broker.client.schema;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;

import com.fasterxml.jackson.jr.ob.JSON;
import io.barnabas.broker.client.http.BoundedHttpClient;
import io.barnabas.broker.client.http.CallLimits;
import io.barnabas.broker.client.http.HttpStatus;
import io.barnabas.broker.client.http.OutgoingRequest;
import io.barnabas.broker.client.http.ReceivedResponse;
import io.barnabas.broker.client.http.ResponseTooLargeException;
import io.barnabas.broker.client.security.KeyStores;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.client.security.SettingsException;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Sends requests to a registry with Confluent's API, with its TLS settings and credentials. Thread-safe. */
public final class RegistryClient {
    private static final String PREFIX = "schema.registry.";
    private static final int TIMEOUT_MS = 5_000;

    private static final Pattern AUTHORITY = Pattern.compile("([^@]*@)?([\\w.-]+|\\[[^@]+])(:\\d{1,5})?");

    private final List<URI> urls;
    private final SecuritySettings settings;

    /**
     * @param urls with commas between them
     * @param clientKeys those of Confluent's clients for TLS and credentials
     * @throws SchemaException if a URL is invalid
     */
    public RegistryClient(String urls, Map<String, String> clientKeys) {
        this.urls = Stream.of(urls.split(",", -1)).map(RegistryClient::parse).toList();
        var own = new HashMap<String, String>();
        // Keys ssl.* without the prefix are for the brokers.
        clientKeys.forEach((key, value) -> {
            if (key.startsWith(PREFIX)) {
                own.put(key.substring(PREFIX.length()), value);
            } else if (!key.startsWith("ssl.")) {
                own.putIfAbsent(key, value);
            }
        });
        settings = SecuritySettings.of(own);
    }

    private static URI parse(String text) {
        var invalid = new SchemaException(
                "The URL of the schema registry must have the form http://HOST:PORT or https://HOST:PORT.");
        try {
            var url = new URI(text.strip().replaceFirst("/+$", ""));
            boolean isHttp = String.valueOf(url.getScheme()).matches("(?i)https?");
            // A password with a slash would be taken for a port and a path, and shown in messages.
            if (isHttp
                    && url.getRawAuthority() != null
                    && AUTHORITY.matcher(url.getRawAuthority()).matches()
                    && !url.getRawPath().contains("@")
                    && url.getRawQuery() == null
                    && url.getRawFragment() == null) {
                return url;
            }
        } catch (URISyntaxException quotesThePassword) {
            throw invalid;
        }
        throw invalid;
    }

    static SchemaException malformed() {
        return new SchemaException("The answer is not that of a schema registry.");
    }

    /** Whether the URL confines all requests to one context. */
    boolean namesContext() {
        return urls.stream().anyMatch(url -> url.getPath().contains("/contexts/"));
    }

    /**
     * Tries the servers in turn, and returns the JSON of the first answer.
     *
     * @param server the index of the URL to begin with. It moves past each server that fails
     * @param what names the thing in a message, such as "the schema 7"
     * @throws SchemaException if the fault may concern only this thing. Any reader may see the message
     * @throws IOException if the registry cannot be used at all. The message may name its address and our files
     */
    Object get(AtomicInteger server, String path, String what) throws IOException {
        IOException failure = null;
        ReceivedResponse serverError = null;
        int first = server.get();
        for (int step = 0; step < urls.size(); step++) {
            int index = (first + step) % urls.size();
            var url = urls.get(index);
            try {
                var response = BoundedHttpClient.call(
                        OutgoingRequest.of("GET", URI.create(url + path), "application/json")
                                .withHeaders(authorization(url)),
                        tls(url),
                        CallLimits.of(TIMEOUT_MS, CallLimits.MIB));
                if (response.status() < HttpStatus.INTERNAL_ERROR) {
                    return read(response, what);
                }
                serverError = response;
            } catch (ResponseTooLargeException e) {
                throw new SchemaException("The registry's answer for " + what + " has more than 1 MiB.");
            } catch (IOException e) {
                failure = e;
            }
            server.compareAndSet(index, (index + 1) % urls.size());
        }
        if (serverError == null) {
            throw failure;
        }
        return read(serverError, what);
    }

    private static Object read(ReceivedResponse response, String what) {
        try {
            return switch (response.status()) {
                case HttpStatus.OK -> JSON.std.anyFrom(response.text());
                case HttpStatus.NOT_FOUND -> {
                    boolean isRegistry = response.text().contains("error_code");
                    throw new SchemaException(
                            "The registry does not have " + what + "." + (isRegistry ? "" : " Check its URL."),
                            isRegistry);
                }
                case HttpStatus.UNAUTHORIZED, HttpStatus.FORBIDDEN ->
                    throw new SchemaException("The registry refuses " + what + " (HTTP status " + response.status()
                            + "). Check basic.auth.user.info or bearer.auth.token in the client file.");
                default ->
                    throw new SchemaException("The registry responds with the HTTP status " + response.status() + ".");
            };
        } catch (IOException e) {
            throw malformed();
        }
    }

    private Optional<SSLContext> tls(URI url) throws IOException {
        try {
            return OutgoingRequest.usesTls(url) ? Optional.of(KeyStores.httpsContext(settings)) : Optional.empty();
        } catch (GeneralSecurityException | SettingsException e) {
            throw new IOException("The keys " + PREFIX + "ssl.* cannot be used: " + e.getMessage(), e);
        }
    }

    private Map<String, String> authorization(URI url) {
        // URI.getUserInfo is null if the host has an underscore, which a container's name can have.
        int at = url.getAuthority().lastIndexOf('@');
        var header = Optional.ofNullable(at < 0 ? null : url.getAuthority().substring(0, at))
                .or(() -> settings.text("basic.auth.user.info"))
                .map(user -> "Basic " + Base64.getEncoder().encodeToString(user.getBytes(UTF_8)))
                .or(() -> settings.text("bearer.auth.token").map(token -> "Bearer " + token));
        if (header.filter(text -> !text.matches("[ -~]*")).isPresent()) {
            throw new SchemaException("bearer.auth.token has a character that no token has.");
        }
        return header.map(text -> Map.of("Authorization", text)).orElse(Map.of());
    }
}
