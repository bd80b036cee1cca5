package io.barnabas.broker.client.schema;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.net.ssl.SSLSocketFactory;

import com.fasterxml.jackson.jr.ob.JSON;
import io.barnabas.broker.client.security.HttpTarget;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.client.security.SettingsException;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Reads schemas from a registry with Confluent's API. Its methods block. For one thread. */
public final class RegistryClient {
    private static final String PREFIX = "schema.registry.";
    private static final int TIMEOUT_MS = 5_000;

    private static final Pattern AUTHORITY = Pattern.compile("([^@]*@)?([\\w.-]+|\\[[^@]+])(:\\d{1,5})?");
    private static final Pattern GUID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private final List<URI> urls;
    private final SecuritySettings settings;

    /** A schema with the id that the registry has told; 0 if it has told none. */
    record Found(int id, SchemaSource source) {}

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

    /** @throws IOException if no server of the registry answers */
    Found byId(String id) throws IOException {
        if (GUID.matcher(id).matches()) {
            return found(get("/schemas/guids/" + id, "the schema " + id));
        }
        if (!id.matches("\\d{1,10}") || Long.parseLong(id) > Integer.MAX_VALUE) {
            throw new SchemaException("\"" + id + "\" is no id of a schema.");
        }
        // The answer does not repeat the id.
        return new Found(
                Integer.parseInt(id),
                found(get("/schemas/ids/" + id, "the schema " + id)).source());
    }

    Found latest(String subject) throws IOException {
        var found = found(version(subject, "latest"));
        if (found.id() <= 0) {
            throw malformed();
        }
        return found;
    }

    private Map<?, ?> version(String subject, String version) throws IOException {
        if (subject.matches("\\.{0,2}")) {
            throw new SchemaException("\"" + subject + "\" is no name of a subject.");
        }
        var path = "/subjects/" + URLEncoder.encode(subject, UTF_8).replace("+", "%20") + "/versions/" + version;
        // A version that is deleted softly can still be referred to.
        return get(path + (version.equals("latest") ? "" : "?deleted=true"), "the subject " + subject);
    }

    private Found found(Map<?, ?> answer) throws IOException {
        var typeName = Objects.toString(answer.get("schemaType"), SchemaType.AVRO.name());
        var type = Stream.of(SchemaType.values())
                .filter(known -> known.name().equals(typeName))
                .findAny()
                .orElseThrow(() -> new SchemaException("Schemas of the type " + typeName + " are not known here."));
        var references = new LinkedHashMap<String, String>();
        addReferences(answer, new HashSet<>(), references);
        return new Found(
                answer.get("id") instanceof Integer id ? id : 0, new SchemaSource(type, text(answer), references));
    }

    private void addReferences(Map<?, ?> answer, Set<String> seen, Map<String, String> texts) throws IOException {
        for (var each : answer.get("references") instanceof List<?> list ? list : List.of()) {
            if (!(each instanceof Map<?, ?> reference
                    && reference.get("name") instanceof String name
                    && reference.get("subject") instanceof String subject
                    && reference.get("version") instanceof Integer version)) {
                throw malformed();
            }
            if (seen.add(name)) {
                if (seen.size() > SchemaSource.MAX_REFERENCES
                        || texts.values().stream().mapToLong(String::length).sum() > SchemaSource.MAX_CHARS) {
                    throw new SchemaException("The schema has too many references, or too large ones.");
                }
                var referred = version(subject, version.toString());
                // It takes its place after its own references, but counts already.
                texts.put(name, text(referred));
                addReferences(
                        Map.of("references", Objects.requireNonNullElse(referred.remove("references"), List.of())),
                        seen,
                        texts);
                texts.put(name, texts.remove(name));
            }
        }
    }

    private static String text(Map<?, ?> answer) {
        if (answer.get("schema") instanceof String text) {
            return text;
        }
        throw malformed();
    }

    private static SchemaException malformed() {
        return new SchemaException("The answer is not that of a schema registry.");
    }

    private Map<?, ?> get(String path, String what) throws IOException {
        IOException failure = null;
        String serverError = null;
        for (var url : urls) {
            try {
                var endpoint = new HttpTarget(URI.create(url + path), tls(url), TIMEOUT_MS, TIMEOUT_MS);
                var response = endpoint.call(authorization(url), null);
                if (response.status() < HttpURLConnection.HTTP_INTERNAL_ERROR) {
                    return read(response, what);
                }
                serverError = endpoint + " responds with the HTTP status " + response.status() + ".";
            } catch (IOException e) {
                failure = e;
            }
        }
        if (serverError != null) {
            // It may concern only this schema, so it is no outage.
            throw new SchemaException(serverError);
        }
        throw failure;
    }

    private static Map<?, ?> read(HttpTarget.Response response, String what) {
        try {
            return switch (response.status()) {
                case HttpURLConnection.HTTP_OK ->
                    Objects.requireNonNullElse(JSON.std.mapFrom(response.body()), Map.of());
                case HttpURLConnection.HTTP_NOT_FOUND ->
                    throw new SchemaException("The registry does not have " + what + "."
                            + (response.body().contains("error_code") ? "" : " Check its URL."));
                case HttpURLConnection.HTTP_UNAUTHORIZED, HttpURLConnection.HTTP_FORBIDDEN ->
                    throw new SchemaException("The registry refuses " + what + " (HTTP status " + response.status()
                            + "). Check basic.auth.user.info or bearer.auth.token in the client file.");
                default ->
                    throw new SchemaException("The registry responds with the HTTP status " + response.status() + ".");
            };
        } catch (IOException e) {
            throw malformed();
        }
    }

    private SSLSocketFactory tls(URI url) {
        try {
            return url.getScheme().equalsIgnoreCase("https") ? HttpTarget.tls(settings) : null;
        } catch (GeneralSecurityException | SettingsException e) {
            throw new SchemaException("The keys " + PREFIX + "ssl.* cannot be used: " + e.getMessage());
        }
    }

    private Map<String, String> authorization(URI url) {
        // URI tells no user if the host has an underscore, as the name of a container can.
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
