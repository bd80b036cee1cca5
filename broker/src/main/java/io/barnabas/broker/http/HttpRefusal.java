package io.barnabas.broker.http;

/** Ends a request with a reply. The server logs any other exception of a route, and answers 500. */
public final class HttpRefusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient HttpReply reply;

    public HttpRefusal(HttpReply reply) {
        super("HTTP status " + reply.status(), null, false, false);
        this.reply = reply;
    }

    public HttpReply reply() {
        return reply;
    }
}
