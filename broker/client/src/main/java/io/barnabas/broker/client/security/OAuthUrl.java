package io.barnabas.broker.client.security;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

import javax.net.ssl.SSLContext;

import io.barnabas.broker.client.http.BoundedHttpClient;
import io.barnabas.broker.client.http.CallLimits;
import io.barnabas.broker.client.http.HttpStatus;
import io.barnabas.broker.client.http.OutgoingRequest;
import io.barnabas.broker.client.http.ReceivedResponse;
import io.barnabas.broker.text.TextReader;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The place that a setting names for tokens or signing keys: http, https or file. As in Kafka, the JVM's options must
 * allow it, so that whoever can only write settings cannot make the process read other files or call other hosts. For
 * the same reason, redirects are not followed.
 */
public final class OAuthUrl {
    static final int MAX_BYTES = CallLimits.MIB;

    private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
    private static final int DEFAULT_TIMEOUT_MS = 10_000;

    private final URI uri;
    private final CallLimits limits;
    private final Optional<SSLContext> tls;

    /** @param jaas its options {@code ssl.*} say whom to trust under https */
    public OAuthUrl(SecuritySettings settings, String key, JaasEntry jaas) {
        var name = settings.nameOf(key);
        var text = settings.text(key).orElseThrow(() -> new SettingsException("OAUTHBEARER needs " + name + "."));
        uri = parse(name, text);
        if (!JvmLists.contains(ALLOWED_URLS, text)) {
            throw new SettingsException("The URL in " + name + " is not allowed. Add it, letter by letter, to -D"
                    + ALLOWED_URLS + "=URL,URL in KAFKA_OPTS.");
        }
        limits = new CallLimits(
                timeout(settings, "sasl.login.connect.timeout.ms"),
                timeout(settings, "sasl.login.read.timeout.ms"),
                MAX_BYTES);
        tls = OutgoingRequest.usesTls(uri) ? Optional.of(tls(SecuritySettings.of(jaas.options()))) : Optional.empty();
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

    private static SSLContext tls(SecuritySettings options) {
        try {
            return KeyStores.httpsContext(options);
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
        var response = BoundedHttpClient.call(request("GET"), tls, limits);
        if (response.status() != HttpStatus.OK) {
            throw new IOException(this + " responds with the HTTP status " + response.status() + ".");
        }
        return response.text();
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

    ReceivedResponse post(Map<String, String> headers, String form) throws IOException {
        var request = request("POST")
                .withHeaders(headers)
                .withBody("application/x-www-form-urlencoded", form.getBytes(UTF_8));
        return BoundedHttpClient.call(request, tls, limits);
    }

    private OutgoingRequest request(String method) {
        return OutgoingRequest.of(method, uri, "application/json");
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
        return OutgoingRequest.shown(uri);
    }
}
