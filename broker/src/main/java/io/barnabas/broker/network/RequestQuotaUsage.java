package io.barnabas.broker.network;

import io.barnabas.broker.quota.ClientMeter;
import io.barnabas.broker.quota.ThrottleTime;
import io.barnabas.broker.request.ApiVersionsResponder;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.wire.ApiMessage;

/** What one request uses of its client's quotas. It passes between threads with its {@link Exchange}. */
final class RequestQuotaUsage {
    private final ClientMeter meter;
    private final boolean isNode;
    private long nanos;
    private ThrottleTime pause;

    /**
     * Begins the charge for one request.
     *
     * @param isNode whether the connection was admitted as that of another node
     * @param nanos time that the connection has used since its last request was charged
     * @param pause the pause that the request's bytes cause; null for none
     */
    RequestQuotaUsage(ClientMeter meter, boolean isNode, long nanos, ThrottleTime pause) {
        this.meter = meter;
        this.isNode = isNode;
        this.nanos = nanos;
        this.pause = pause;
    }

    void worked(long moreNanos) {
        nanos += moreNanos;
    }

    /**
     * Counts the request's time, and puts the throttle time into its response. A request without a response is exempt
     * from the quota of time, as in Kafka.
     */
    void settle(RequestContext context, ApiMessage request, ApiMessage response, short version) {
        if (!isExempt(context, request)) {
            pause = ThrottleTime.longer(pause, meter.worked(context, nanos));
        }
        pause = ThrottleTime.longer(pause, meter.told(context, response.throttleTimeMs()));
        if (pause != null) {
            response.throttle(pause.ms(), version);
        }
    }

    /** Anybody can send what only nodes send, so the client must also have the right of a node. */
    private boolean isExempt(RequestContext context, ApiMessage request) {
        boolean isOfNodes =
                switch (context.api()) {
                    case FETCH ->
                        request instanceof FetchRequest fetch
                                && Math.max(
                                                fetch.replicaId(),
                                                fetch.replicaState().replicaId())
                                        >= 0;
                    case WRITE_TXN_MARKERS, ALTER_PARTITION -> true;
                    default -> false;
                };
        return isNode || (isOfNodes && ApiVersionsResponder.mayBeNode(context));
    }

    /** The longest pause that the request causes; null for none. */
    ThrottleTime pause() {
        return pause;
    }
}
