package io.barnabas.broker.client.http;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.MalformedURLException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.nio.channels.UnresolvedAddressException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;

/** Makes up for what {@link HttpClient} lacks, above all in Java 17. */
final class JdkHttpClients {
    private static final Pattern CLIENT_ID = Pattern.compile(".*\\((\\d+)\\)");

    static {
        // The JDK reads this once, when its client is first used. See byAddress.
        System.getProperties().putIfAbsent("jdk.httpclient.allowRestrictedHeaders", "host");
    }

    private JdkHttpClients() {}

    /** The client uses the JVM's HTTP proxies, verifies host names, and follows no redirects. */
    static HttpClient open(URI server, Optional<SSLContext> tls, int connectMs) throws GeneralSecurityException {
        var builder = HttpClient.newBuilder()
                // By default it asks for an upgrade to h2c, at which some servers drop the body.
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(Duration.ofMillis(connectMs))
                // None of our callbacks waits, so a pool would only add threads.
                .executor(Runnable::run);
        if (OutgoingRequest.usesTls(server)) {
            tls.ifPresent(builder::sslContext);
        } else {
            // Otherwise it reads the JVM's trust store, which is slow and may fail.
            builder.sslContext(SSLContext.getInstance("TLS")).sslParameters(new SSLParameters());
        }
        return builder.build();
    }

    /**
     * Java 17 has no method to close a client, but an interrupt of this thread does it. Without one, the thread and its
     * sockets stay until a garbage collection, and delay the exit of the JVM by 300 ms. Call this where the client was
     * opened, because only that group of threads is searched.
     */
    static Optional<Thread> selectorOf(HttpClient client) {
        var name = CLIENT_ID.matcher(client.toString()).replaceFirst("HttpClient-$1-SelectorManager");
        var threads = new Thread[2 * Thread.activeCount()];
        return Arrays.stream(threads, 0, Thread.enumerate(threads))
                .filter(thread -> thread.getName().equals(name))
                .findAny();
    }

    static HttpRequest convert(OutgoingRequest request) throws IOException {
        byte[] body = new byte[request.body().remaining()];
        request.body().duplicate().get(body);
        try {
            var uri = at(OutgoingRequest.hostAndPort(request.uri()), request.uri());
            var builder = uri.getHost() == null && !OutgoingRequest.usesTls(uri)
                    ? byAddress(uri)
                    : HttpRequest.newBuilder(uri);
            request.headers().forEach(builder::header);
            return builder.method(request.method(), HttpRequest.BodyPublishers.ofByteArray(body))
                    .build();
        } catch (IllegalArgumentException quotesSecrets) {
            throw new MalformedURLException("The URL or a header is invalid");
        }
    }

    /** The JDK refuses a host with an underscore, which containers often have. No certificate is valid for such a name. */
    @SuppressWarnings("AddressSelection") // The JDK also tries only the first address.
    private static HttpRequest.Builder byAddress(URI uri) throws IOException {
        var url = uri.toURL();
        if (url.getHost().isEmpty()) {
            throw new MalformedURLException("The URL has no host");
        }
        var address = InetAddress.getByName(url.getHost()).getHostAddress();
        var host = address.contains(":") ? "[" + address + "]" : address;
        var builder = HttpRequest.newBuilder(at(url.getPort() < 0 ? host : host + ":" + url.getPort(), uri));
        try {
            return builder.header("Host", uri.getRawAuthority());
        } catch (IllegalArgumentException restricted) {
            // An application that embeds the broker has used the JDK's client first. The server then sees its address.
            return builder;
        }
    }

    private static URI at(String authority, URI uri) {
        return URI.create(uri.getScheme() + "://" + authority + uri.getRawPath()
                + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery()));
    }

    /** The JDK wraps the failures of TLS, and gives no message when it cannot connect. */
    static Throwable explained(Throwable failure, URI uri) {
        for (var cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnresolvedAddressException) {
                return new UnknownHostException(uri.getHost());
            } else if (cause instanceof HttpConnectTimeoutException) {
                return new SocketTimeoutException("Connect timed out");
            } else if (cause instanceof SSLException) {
                return cause;
            }
        }
        return failure instanceof ConnectException && failure.getMessage() == null
                ? new ConnectException("Connection refused")
                : failure;
    }
}
