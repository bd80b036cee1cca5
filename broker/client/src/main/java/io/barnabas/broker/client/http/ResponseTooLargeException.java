package io.barnabas.broker.client.http;

import java.io.IOException;

/** The server is there, but its response exceeds the limit. */
public final class ResponseTooLargeException extends IOException {
    private static final long serialVersionUID = 1;

    private final transient ReceivedResponse beginning;

    ResponseTooLargeException(OutgoingRequest request, ReceivedResponse beginning) {
        super("The response of " + request + " has more than " + beginning.body().length + " bytes.");
        this.beginning = beginning;
    }

    /** The response, cut at the limit. */
    public ReceivedResponse beginning() {
        return beginning;
    }
}
