package io.barnabas.broker.client.security;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.util.Map;

import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;

import io.barnabas.broker.text.TerminalEscapes;
import io.barnabas.broker.text.TextReader;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * A URL of http or https that a setting names. Redirects are not followed, so no other host is ever called.
 *
 * @param tls null unless the scheme is https
 */
public record HttpTarget(URI uri, SSLSocketFactory tls, int connectTimeoutMs, int readTimeoutMs) {
    static final int MAX_BYTES = 1 << 20;

    /** What a server has responded. */
    public record Response(int status, String body) {}

    /** Uses the keys {@code ssl.*}. */
    public static SSLSocketFactory tls(SecuritySettings settings) throws GeneralSecurityException {
        var context = SSLContext.getInstance("TLS");
        context.init(KeyStores.keyManagers(settings), KeyStores.trustManagers(settings), null);
        return context.getSocketFactory();
    }

    /** Sends a POST with a form, or a GET if that is null. */
    public Response call(Map<String, String> headers, String form) throws IOException {
        var http = (HttpURLConnection) uri.toURL().openConnection();
        try {
            if (http instanceof HttpsURLConnection https) {
                https.setSSLSocketFactory(tls);
            }
            http.setInstanceFollowRedirects(false);
            http.setUseCaches(false);
            http.setConnectTimeout(connectTimeoutMs);
            http.setReadTimeout(readTimeoutMs);
            http.setRequestProperty("Accept", "application/json");
            headers.forEach(http::setRequestProperty);
            if (form != null) {
                http.setDoOutput(true);
                http.setRequestProperty("Content-Type", "application/x-www-form-urlencoded");
                try (var out = http.getOutputStream()) {
                    out.write(form.getBytes(UTF_8));
                }
            }
            int status = http.getResponseCode();
            try (var in = status < HttpURLConnection.HTTP_BAD_REQUEST ? http.getInputStream() : http.getErrorStream()) {
                return new Response(status, in == null ? "" : TextReader.read(in, MAX_BYTES, UTF_8));
            }
        } catch (IOException e) {
            var reason = e.getClass().getSimpleName() + ": " + e.getMessage();
            throw new IOException("The request to " + this + " failed (" + TerminalEscapes.name(reason) + ").", e);
        } finally {
            http.disconnect();
        }
    }

    /** Without the user and the query, which can hold secrets. */
    static String shown(URI uri) {
        var authority = uri.getRawAuthority();
        return uri.getScheme() + "://" + authority.substring(authority.lastIndexOf('@') + 1) + uri.getRawPath();
    }

    @Override
    public String toString() {
        return shown(uri);
    }
}
