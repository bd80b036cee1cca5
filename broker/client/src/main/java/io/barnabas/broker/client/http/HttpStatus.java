package io.barnabas.broker.client.http;

/** The statuses that callers tell apart. */
public final class HttpStatus {
    public static final int OK = 200;
    public static final int BAD_REQUEST = 400;
    public static final int UNAUTHORIZED = 401;
    public static final int FORBIDDEN = 403;
    public static final int NOT_FOUND = 404;
    public static final int CONFLICT = 409;
    public static final int CONTENT_TOO_LARGE = 413;
    public static final int TOO_MANY_REQUESTS = 429;
    public static final int INTERNAL_ERROR = 500;
    public static final int BAD_GATEWAY = 502;
    public static final int GATEWAY_TIMEOUT = 504;

    private HttpStatus() {}

    /** Whether the same request may succeed later. */
    public static boolean isTemporary(int status) {
        return status == TOO_MANY_REQUESTS
                || status == INTERNAL_ERROR
                || (status >= BAD_GATEWAY && status <= GATEWAY_TIMEOUT);
    }
}
