package io.barnabas.broker.schema;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;

import io.barnabas.broker.client.http.CallLimits;

/** Carries the requests of a {@link RegistryClient}. */
interface RegistryTransport {
    /**
     * A request to the REST API.
     *
     * @param target the path and the query
     * @param json empty if the request has no body
     * @param what names the thing in a message, such as "the schema 7"
     */
    record RestCall(String method, String target, String json, String what, CallLimits limits) {
        SchemaException tooLarge() {
            return new SchemaException("The registry's answer for " + what + " has more than "
                    + limits.maxBytes() / CallLimits.MIB + " MiB.");
        }
    }

    record RestReply(int status, String body) {
        /** False for the error page of a proxy or of another server. */
        boolean hasErrorCode() {
            return body.contains("error_code");
        }
    }

    /** Where there are several servers, {@code server} is the index of the one to begin with. It moves past each one that fails */
    RestReply send(RestCall call, AtomicInteger server) throws IOException;

    /** Whether no registry is there to take the call. A refusal, an error and a failure of TLS are no silence. */
    boolean isSilent(RestCall call);

    /** A sentence for a reader whom the registry has refused. */
    String adviceOnRefusal();

    /** Whether all requests are confined to one context. */
    default boolean namesContext() {
        return false;
    }

    default void close() {}
}
