package io.barnabas.broker.client.http;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.UnknownHostException;

import javax.net.ssl.SSLException;

import io.barnabas.broker.text.TerminalEscapes;

/** An HTTP request has got no complete response. */
public final class NoResponseException extends IOException {
    private static final long serialVersionUID = 1;

    NoResponseException(OutgoingRequest request, Throwable cause) {
        super("The request to " + request + " failed (" + TerminalEscapes.name(describe(cause)) + ").", cause);
    }

    /** Says why without any part of the URL but the host. Only these types of failure are known not to quote more. */
    public String discreetReason() {
        var cause = getCause();
        return cause instanceof SocketException
                        || cause instanceof InterruptedIOException
                        || cause instanceof UnknownHostException
                        || cause instanceof SSLException
                ? describe(cause)
                : cause.getClass().getSimpleName();
    }

    /** Whether nobody took the connection or answered in time, as opposed to a server that has ended it. */
    public boolean isUnreachable() {
        var cause = getCause();
        return cause instanceof ConnectException
                || cause instanceof NoRouteToHostException
                || cause instanceof UnknownHostException
                || cause instanceof InterruptedIOException
                // The JDK has no class for a network without a route.
                || (cause instanceof SocketException
                        && String.valueOf(cause.getMessage()).contains("unreachable"));
    }

    private static String describe(Throwable cause) {
        return cause.getClass().getSimpleName() + ": " + cause.getMessage();
    }
}
