package io.barnabas.broker.client.http;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.security.GeneralSecurityException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;

import javax.net.ssl.SSLContext;

/**
 * Calls one HTTP server, with limits on the time and the size of each whole response. A request follows no redirects, so
 * no other host gets its secrets. One thread at a time sends, and any thread may {@link #disconnect}.
 */
public final class BoundedHttpClient {
    private static final Set<Integer> REDIRECTS = Set.of(300, 301, 302, 303, 307, 308);
    private static final int MAX_REDIRECTS = 20;

    private final Optional<SSLContext> tls;
    private final CallLimits limits;

    /** Null while disconnected. */
    private HttpClient client;

    private Optional<Thread> selector = Optional.empty();
    private Runnable abort = () -> {};

    /** @param tls for https; the JVM's default if empty */
    public BoundedHttpClient(Optional<SSLContext> tls, CallLimits limits) {
        this.tls = tls;
        this.limits = limits;
    }

    /** Sends one request, and leaves no connection or thread behind. */
    public static ReceivedResponse call(OutgoingRequest request, Optional<SSLContext> tls, CallLimits limits)
            throws NoResponseException, ResponseTooLargeException {
        var http = new BoundedHttpClient(tls, limits);
        try {
            return http.send(request);
        } finally {
            http.disconnect();
        }
    }

    /** Gets something that needs no credentials, and therefore follows redirects that keep the scheme. */
    public static ReceivedResponse download(URI uri, CallLimits limits)
            throws NoResponseException, ResponseTooLargeException {
        var place = uri;
        for (int redirects = 0; ; redirects++) {
            var response = call(OutgoingRequest.of("GET", place, "*/*"), Optional.empty(), limits);
            var next = redirect(place, response);
            if (next.isEmpty() || redirects == MAX_REDIRECTS) {
                return response;
            }
            place = next.get();
        }
    }

    private static Optional<URI> redirect(URI from, ReceivedResponse response) {
        try {
            return response.header("Location")
                    .filter(location -> REDIRECTS.contains(response.status()))
                    .map(from::resolve)
                    .filter(to -> from.getScheme().equalsIgnoreCase(to.getScheme()));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /** Keeps the connection and one thread for the next request, unless this one fails. */
    public ReceivedResponse send(OutgoingRequest request) throws NoResponseException, ResponseTooLargeException {
        Throwable failure;
        try {
            return begin(request, JdkHttpClients.convert(request)).await();
        } catch (ExecutionException e) {
            failure = e.getCause();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            failure = aborted();
        } catch (IOException | GeneralSecurityException | UncheckedIOException | IllegalArgumentException e) {
            failure = e;
        }
        disconnect();
        if (failure instanceof ResponseTooLargeException tooLarge) {
            throw tooLarge;
        }
        throw new NoResponseException(request, JdkHttpClients.explained(failure, request.uri()));
    }

    private synchronized ResponseCollector begin(OutgoingRequest request, HttpRequest converted)
            throws GeneralSecurityException {
        if (client == null) {
            client = JdkHttpClients.open(request.uri(), tls, limits.connectMs());
            selector = JdkHttpClients.selectorOf(client);
        }
        var collector = new ResponseCollector(request, limits);
        var exchange = client.sendAsync(converted, collector::onHead);
        var unused = exchange.exceptionally(failure -> {
            collector.onError(failure);
            return null;
        });
        abort = () -> {
            collector.onError(aborted());
            exchange.cancel(true);
        };
        return collector;
    }

    private static IOException aborted() {
        return new InterruptedIOException("The request was aborted");
    }

    /** Makes a request that is under way fail, and ends the connection and the thread. A later request connects again. */
    @SuppressWarnings("Interruption") // The thread belongs to our client alone.
    public synchronized void disconnect() {
        abort.run();
        selector.ifPresent(Thread::interrupt);
        abort = () -> {};
        selector = Optional.empty();
        client = null;
    }
}
