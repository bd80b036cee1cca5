package io.barnabas.broker.client.connection;

import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.wire.ApiMessage;

/** A request, and what has become of it. It advances while its {@link ClientNetwork} is polled. */
public final class InFlightRequest<R extends ApiMessage> {
    /** The time limit of a request to which brokers send no response. It is done when it has been written. */
    public static final int NO_RESPONSE = -1;

    private final ApiMessage request;
    private final int responseMs;
    private ApiMessage response;
    private ApiException failure;
    private boolean isDone;
    private boolean wasSent;
    private boolean mayOverlap;
    /** Null unless the broker is too old for the request as it is. */
    private OlderForm older;

    /** @param responseMs how long the broker may be silent before the connection is closed, or {@link #NO_RESPONSE} */
    public InFlightRequest(ApiMessage request, int responseMs) {
        this.request = request;
        this.responseMs = responseMs;
    }

    /** Lets it be sent while others of this kind wait for their responses, and returns it. */
    public InFlightRequest<R> overlapping() {
        mayOverlap = true;
        return this;
    }

    boolean mayOverlap() {
        return mayOverlap;
    }

    ApiMessage request() {
        return request;
    }

    /** What to send now to a broker that knows this version of the API. */
    ApiMessage nextPart(short version) {
        if (older == null) {
            older = OlderForm.of(request, version).orElse(null);
        }
        return older == null ? request : older.next();
    }

    /** Takes the response to {@link #nextPart}. The exchange is done unless more parts must be sent. */
    void take(ApiMessage answer) {
        if (older == null) {
            complete(answer);
        } else {
            older.take(answer).ifPresent(this::complete);
        }
    }

    int responseMs() {
        return responseMs;
    }

    public boolean isDone() {
        return isDone;
    }

    /** Whether the broker may have got the request. */
    public boolean wasSent() {
        return wasSent;
    }

    /** Why there is no response; null if there is one, or if it may still come. */
    public ApiException failure() {
        return failure;
    }

    /** Returns the response, or throws the failure. */
    @SuppressWarnings("unchecked")
    public R response() {
        if (failure != null) {
            throw failure;
        }
        return (R) response;
    }

    void sent() {
        wasSent = true;
    }

    void complete(ApiMessage answer) {
        response = answer;
        isDone = true;
    }

    void fail(ApiException cause) {
        failure = cause;
        isDone = true;
    }
}
