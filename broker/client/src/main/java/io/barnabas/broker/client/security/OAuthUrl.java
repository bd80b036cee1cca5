package io.barnabas.broker.client.security;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Locale;
import java.util.Map;

import javax.net.ssl.SSLSocketFactory;

import io.barnabas.broker.text.TextReader;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The place that a setting names for tokens or signing keys: http, https or file. As in Kafka, the JVM's options must
 * allow it, so that whoever can only write settings cannot make the process read other files or call other hosts. For
 * the same reason, redirects are not followed.
 */
public final class OAuthUrl {
    static final int MAX_BYTES = HttpTarget.MAX_BYTES;

    private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
    private static final int DEFAULT_TIMEOUT_MS = 10_000;

    private final URI uri;
    private final int connectTimeoutMs;
    private final int readTimeoutMs;

    /** Null unless the scheme is https. */
    private final SSLSocketFactory tls;

    /** @param jaas its options {@code ssl.*} say whom to trust under https */
    public OAuthUrl(SecuritySettings settings, String key, JaasEntry jaas) {
        var name = settings.nameOf(key);
        var text = settings.text(key).orElseThrow(() -> new SettingsException("OAUTHBEARER needs " + name + "."));
        uri = parse(name, text);
        if (!JvmLists.contains(ALLOWED_URLS, text)) {
            throw new SettingsException("The URL in " + name + " is not allowed. Add it, letter by letter, to -D"
                    + ALLOWED_URLS + "=URL,URL in KAFKA_OPTS.");
        }
        connectTimeoutMs = timeout(settings, "sasl.login.connect.timeout.ms");
        readTimeoutMs = timeout(settings, "sasl.login.read.timeout.ms");
        tls = uri.getScheme().equalsIgnoreCase("https") ? tls(SecuritySettings.of(jaas.options())) : null;
    }

    private static URI parse(String name, String text) {
        var error = new SettingsException(name + " must be a URL of the form https://HOST/PATH, http://HOST/PATH or"
                + " file:/PATH, with %20 for a blank.");
        try {
            var uri = new URI(text);
            boolean isComplete =
                    switch (String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT)) {
                        case "http", "https" -> uri.getRawAuthority() != null;
                        case "file" -> uri.getPath() != null;
                        default -> false;
                    };
            if (isComplete) {
                return uri;
            }
        } catch (URISyntaxException quotesTheUrl) {
            throw error;
        }
        throw error;
    }

    private static int timeout(SecuritySettings settings, String key) {
        long ms = settings.number(key, DEFAULT_TIMEOUT_MS);
        return ms <= 0 ? DEFAULT_TIMEOUT_MS : (int) Math.min(ms, Integer.MAX_VALUE);
    }

    private static SSLSocketFactory tls(SecuritySettings options) {
        try {
            return HttpTarget.tls(options);
        } catch (GeneralSecurityException | SettingsException e) {
            throw new SettingsException("The JAAS options ssl.* of OAUTHBEARER cannot be used: " + e.getMessage(), e);
        }
    }

    public boolean isFile() {
        return uri.getScheme().equalsIgnoreCase("file");
    }

    /** Returns the content of the file, or the response to GET. */
    public String read() throws IOException {
        if (isFile()) {
            return read(Path.of(uri.getPath()));
        }
        var response = call(Map.of(), null);
        if (response.status() != HttpURLConnection.HTTP_OK) {
            throw new IOException(this + " responds with the HTTP status " + response.status() + ".");
        }
        return response.body();
    }

    static String read(Path file) throws IOException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new IOException(file + " is no file that this user can read.");
        }
        try (var in = Files.newInputStream(file)) {
            return text(in);
        } catch (IOException e) {
            throw new IOException(file + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** @param form the body of a POST; null for GET */
    HttpTarget.Response call(Map<String, String> headers, String form) throws IOException {
        return new HttpTarget(uri, tls, connectTimeoutMs, readTimeoutMs).call(headers, form);
    }

    private static String text(InputStream in) throws IOException {
        return TextReader.read(in, MAX_BYTES, UTF_8);
    }

    /** Without the user and the query, which can hold secrets. */
    @Override
    public String toString() {
        if (isFile()) {
            return uri.getPath();
        }
        return HttpTarget.shown(uri);
    }
}
