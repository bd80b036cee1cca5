package io.barnabas.broker.clientmetrics;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.HttpURLConnection;
import java.net.SocketException;
import java.net.UnknownHostException;

import javax.net.ssl.SSLException;

import io.barnabas.broker.config.OtlpUrl;

/**
 * Sends OTLP over HTTP. It uses {@link HttpURLConnection}, which is in {@code java.base} and needs no thread of its own;
 * the JDK's newer client would add a module to the image.
 */
public final class HttpEndpoint implements OtlpEndpoint {
    /** A response that is read to its end leaves the connection open for the next request. */
    private static final int MAX_RESPONSE_BYTES = 64 << 10;

    private final OtlpUrl url;
    private volatile HttpURLConnection underWay;

    public HttpEndpoint(OtlpUrl url) {
        this.url = url;
    }

    @Override
    public OtlpResponse post(byte[] body) throws IOException {
        try {
            var http = (HttpURLConnection) url.target().toURL().openConnection();
            underWay = http;
            // A redirect would take the password to another host.
            http.setInstanceFollowRedirects(false);
            http.setConnectTimeout(OtlpExporter.TIMEOUT_MS);
            http.setReadTimeout(OtlpExporter.TIMEOUT_MS);
            http.setDoOutput(true);
            http.setRequestProperty("Content-Type", "application/x-protobuf");
            http.setRequestProperty("Accept", "application/x-protobuf");
            url.authorization().ifPresent(login -> http.setRequestProperty("Authorization", login));
            try (var out = http.getOutputStream()) {
                out.write(body);
            }
            int status = http.getResponseCode();
            try (var in = status < HttpURLConnection.HTTP_BAD_REQUEST ? http.getInputStream() : http.getErrorStream()) {
                var content = in == null ? new byte[0] : in.readNBytes(MAX_RESPONSE_BYTES);
                var response = OtlpResponse.of(status, http.getHeaderField("Retry-After"), content);
                if (content.length == MAX_RESPONSE_BYTES) {
                    http.disconnect();
                }
                return response;
            }
        } catch (SocketException | InterruptedIOException | UnknownHostException | SSLException e) {
            abort();
            throw new IOException(e.getClass().getSimpleName() + ": " + e.getMessage(), e);
        } catch (IOException | RuntimeException e) {
            // Other messages may quote the URL. An aborted request can end with an unchecked exception.
            abort();
            throw new IOException(e.getClass().getSimpleName(), e);
        } finally {
            underWay = null;
        }
    }

    @Override
    public void abort() {
        var http = underWay;
        if (http != null) {
            http.disconnect();
        }
    }

    @Override
    public String toString() {
        return url.toString();
    }
}
