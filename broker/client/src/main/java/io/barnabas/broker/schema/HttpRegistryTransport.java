package io.barnabas.broker.schema;

import java.io.IOException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

import javax.net.ssl.SSLContext;

import io.barnabas.broker.client.http.BoundedHttpClient;
import io.barnabas.broker.client.http.HttpStatus;
import io.barnabas.broker.client.http.NoResponseException;
import io.barnabas.broker.client.http.OutgoingRequest;
import io.barnabas.broker.client.http.ResponseTooLargeException;
import io.barnabas.broker.client.security.KeyStores;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.client.security.SettingsException;
import io.barnabas.broker.schema.RegistryTransport.RestCall;
import io.barnabas.broker.schema.RegistryTransport.RestReply;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Reaches a registry at its URLs, with its own TLS settings and credentials. Thread-safe. */
final class HttpRegistryTransport implements RegistryTransport {
    private static final String PREFIX = "schema.registry.";
    private static final String JSON_TYPE = "application/json";

    private final List<URI> urls;
    private final SecuritySettings settings;

    HttpRegistryTransport(String urls, Map<String, String> clientKeys) {
        this.urls = RegistryUrls.parse(urls);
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

    @Override
    public boolean namesContext() {
        return urls.stream().anyMatch(url -> url.getPath().contains("/contexts/"));
    }

    @Override
    public String adviceOnRefusal() {
        return "Check basic.auth.user.info or bearer.auth.token in the client file.";
    }

    @Override
    public RestReply send(RestCall call, AtomicInteger server) throws IOException {
        IOException failure = null;
        RestReply serverError = null;
        int first = server.get();
        for (int step = 0; step < urls.size(); step++) {
            int index = (first + step) % urls.size();
            try {
                var reply = sendTo(urls.get(index), call);
                if (reply.status() < HttpStatus.INTERNAL_ERROR) {
                    return reply;
                }
                serverError = reply;
            } catch (ResponseTooLargeException e) {
                throw call.tooLarge();
            } catch (IOException e) {
                failure = e;
            }
            server.compareAndSet(index, (index + 1) % urls.size());
        }
        if (serverError == null) {
            throw failure;
        }
        return serverError;
    }

    @Override
    public boolean isSilent(RestCall call) {
        return urls.stream().allMatch(url -> isSilent(url, call));
    }

    private boolean isSilent(URI url, RestCall call) {
        try {
            var reply = sendTo(url, call);
            boolean findsNobody = reply.status() == HttpStatus.NOT_FOUND
                    || (reply.status() >= HttpStatus.BAD_GATEWAY && reply.status() <= HttpStatus.GATEWAY_TIMEOUT);
            return findsNobody && !reply.hasErrorCode();
        } catch (NoResponseException e) {
            // A server may refuse a client certificate by just closing the connection.
            return !OutgoingRequest.usesTls(url) || e.isUnreachable();
        } catch (IOException | SchemaException unusableCredentialsOrAnswer) {
            return isUnreachable(url, call);
        }
    }

    /** Uses none of the credentials, whose files may exist only where the application runs. */
    private static boolean isUnreachable(URI url, RestCall call) {
        try {
            BoundedHttpClient.call(OutgoingRequest.of("GET", url, JSON_TYPE), Optional.empty(), call.limits());
            return false;
        } catch (NoResponseException e) {
            return e.isUnreachable();
        } catch (ResponseTooLargeException answer) {
            return false;
        }
    }

    private RestReply sendTo(URI url, RestCall call) throws IOException {
        var request = OutgoingRequest.of(call.method(), URI.create(url + call.target()), JSON_TYPE)
                .withHeaders(authorization(url));
        var response = BoundedHttpClient.call(
                call.json().isEmpty()
                        ? request
                        : request.withBody(JSON_TYPE, call.json().getBytes(UTF_8)),
                tls(url),
                call.limits());
        return new RestReply(response.status(), response.text());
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
