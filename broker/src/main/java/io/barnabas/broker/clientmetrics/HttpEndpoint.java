package io.barnabas.broker.clientmetrics;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.HttpURLConnection;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;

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
    /** Null while the body is read, because a disconnect() from another thread can then leave the reader blocked. */
    private final AtomicReference<HttpURLConnection> beforeBody = new AtomicReference<>();

    private volatile boolean isAborted;

    public HttpEndpoint(OtlpUrl url) {
        this.url = url;
    }

    @Override
    public OtlpResponse post(byte[] body) throws IOException {
        try {
            var http = (HttpURLConnection) url.target().toURL().openConnection();
            isAborted = false;
            beforeBody.set(http);
            try {
                return exchange(http, body);
            } catch (IOException | RuntimeException e) {
                beforeBody.set(null);
                http.disconnect();
                throw e;
            }
        } catch (SocketException | InterruptedIOException | UnknownHostException | SSLException e) {
            throw new IOException(e.getClass().getSimpleName() + ": " + e.getMessage(), e);
        } catch (IOException | RuntimeException e) {
            // Other messages may quote the URL. An aborted request can end with an unchecked exception.
            throw new IOException(e.getClass().getSimpleName(), e);
        }
    }

    private OtlpResponse exchange(HttpURLConnection http, byte[] body) throws IOException {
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
        beforeBody.set(null);
        failIfAborted();
        try (var in = status < HttpURLConnection.HTTP_BAD_REQUEST ? http.getInputStream() : http.getErrorStream()) {
            var content = in == null ? new byte[0] : read(in);
            var response = OtlpResponse.of(status, http.getHeaderField("Retry-After"), content);
            if (content.length == MAX_RESPONSE_BYTES) {
                http.disconnect();
            }
            return response;
        }
    }

    private byte[] read(InputStream in) throws IOException {
        byte[] content = new byte[MAX_RESPONSE_BYTES];
        int length = 0;
        for (int count = 0; count >= 0 && length < content.length; ) {
            failIfAborted();
            count = in.read(content, length, content.length - length);
            length += Math.max(count, 0);
        }
        return Arrays.copyOf(content, length);
    }

    private void failIfAborted() throws InterruptedIOException {
        if (isAborted) {
            throw new InterruptedIOException("The request was aborted");
        }
    }

    @Override
    public void abort() {
        isAborted = true;
        var http = beforeBody.getAndSet(null);
        if (http != null) {
            http.disconnect();
        }
    }

    @Override
    public String toString() {
        return url.toString();
    }
}
