package io.barnabas.broker.request;

import java.util.function.IntSupplier;

/**
 * The quotas that handlers apply, because they change what a request does. The network applies the others, and pauses a
 * connection for the throttle time of each response. The default methods are those of a client without quotas. Any
 * thread.
 */
public interface ClientQuotas {
    ClientQuotas NONE = new ClientQuotas() {};

    /** The most bytes that a consumer may ask for: a larger response would never fit into its quota. */
    default int maxFetchBytes(RequestContext context) {
        return Integer.MAX_VALUE;
    }

    /**
     * Counts a response to a consumer and returns 0. Over a quota, it counts nothing and returns the throttle time; the
     * response must then be sent empty.
     */
    default int fetchThrottleMs(RequestContext context, IntSupplier responseBytes) {
        return 0;
    }

    /** Begins to count the partitions that a request to the controller creates or deletes. */
    default Mutations mutations(RequestContext context) {
        return Mutations.UNLIMITED;
    }

    /** What one request takes from {@code controller_mutation_rate}. */
    interface Mutations {
        Mutations UNLIMITED = new Mutations() {};

        /** Counts the partitions of one topic; false if the change must be refused. */
        default boolean take(int partitions) {
            return true;
        }

        /** The throttle time for the response. */
        default int throttleMs() {
            return 0;
        }
    }
}
