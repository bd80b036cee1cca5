package io.barnabas.broker.client.http;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.HttpURLConnection;
import java.net.MalformedURLException;
import java.net.URI;
import java.util.Optional;

import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;

/**
 * Calls HTTP servers, with limits on the time and the size of each whole response. A request follows no redirects, so no
 * other host gets its secrets. One thread at a time sends, and any thread may {@link #abort}.
 */
public final class BoundedHttpClient {
    private final CallLimits limits;
    private volatile Optional<BoundedExchange> current = Optional.empty();

    /** The client trusts whom the JVM trusts. */
    public BoundedHttpClient(CallLimits limits) {
        this.limits = limits;
    }

    /**
     * Sends one request, and closes its connection.
     *
     * @param tls for https; the JVM's default if empty
     */
    public static ReceivedResponse call(OutgoingRequest request, Optional<SSLContext> tls, CallLimits limits)
            throws NoResponseException, ResponseTooLargeException {
        var http = prepare(request);
        if (http instanceof HttpsURLConnection https) {
            tls.map(SSLContext::getSocketFactory).ifPresent(https::setSSLSocketFactory);
        }
        return new BoundedExchange(http, request, limits).runAndDisconnect();
    }

    /** Gets something that needs no credentials, and therefore follows redirects that keep the scheme. */
    public static ReceivedResponse download(URI uri, CallLimits limits)
            throws NoResponseException, ResponseTooLargeException {
        var request = OutgoingRequest.of("GET", uri, "*/*");
        var http = prepare(request);
        http.setInstanceFollowRedirects(true);
        return new BoundedExchange(http, request, limits).runAndDisconnect();
    }

    /** Leaves the connection to the JDK, which keeps it some seconds for the next request. */
    public ReceivedResponse send(OutgoingRequest request) throws NoResponseException, ResponseTooLargeException {
        var exchange = new BoundedExchange(prepare(request), request, limits);
        current = Optional.of(exchange);
        try {
            return exchange.run();
        } finally {
            current = Optional.empty();
        }
    }

    /** Makes a request that is under way fail. */
    public void abort() {
        current.ifPresent(exchange -> exchange.abort(new InterruptedIOException("The request was aborted")));
    }

    private static HttpURLConnection prepare(OutgoingRequest request) throws NoResponseException {
        try {
            var http = (HttpURLConnection) request.uriWithoutUser().toURL().openConnection();
            http.setRequestMethod(request.method());
            http.setInstanceFollowRedirects(false);
            http.setUseCaches(false);
            request.headers().forEach(http::setRequestProperty);
            return http;
        } catch (IOException | IllegalArgumentException | ClassCastException quotesSecrets) {
            throw new NoResponseException(request, new MalformedURLException("The URL or a header is invalid"));
        }
    }
}
