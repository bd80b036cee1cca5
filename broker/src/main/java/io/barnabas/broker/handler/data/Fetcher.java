package io.barnabas.broker.handler.data;

import io.barnabas.broker.replication.ParallelFetchers;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.storage.log.ReadIsolation;

/**
 * Who sends a Fetch request: a consumer, or a follower that copies the log.
 *
 * @param brokerId the follower; −1 for a consumer
 * @param brokerEpoch the epoch of the follower's registration; −1 if the request is too old to have it
 * @param readsFollowers whether the client can fetch from followers (KIP-392)
 * @param rack the rack of a consumer; empty if unknown. For a follower, the name of its fetcher
 * @param isolation which records the client may read
 * @param principal who the client is; only it may use the session that it creates
 */
record Fetcher(
        int brokerId,
        long brokerEpoch,
        boolean readsFollowers,
        String rack,
        ReadIsolation isolation,
        String principal) {
    private static final int NO_BROKER = -1;
    private static final byte READ_COMMITTED = 1;
    private static final short FIRST_VERSION_WITH_RACK = 11;

    static Fetcher of(FetchRequest request, short version, String principal) {
        if (isFollower(request)) {
            return new Fetcher(
                    brokerOf(request),
                    request.replicaState().replicaEpoch(),
                    false,
                    request.rackId(),
                    ReadIsolation.LOG_END,
                    principal);
        }
        return new Fetcher(
                NO_BROKER,
                -1,
                version >= FIRST_VERSION_WITH_RACK,
                request.rackId(),
                request.isolationLevel() == READ_COMMITTED ? ReadIsolation.COMMITTED : ReadIsolation.HIGH_WATERMARK,
                principal);
    }

    static boolean isFollower(FetchRequest request) {
        return brokerOf(request) > NO_BROKER;
    }

    /** Only one of the two fields is in a request, depending on its version. The other one is −1. */
    private static int brokerOf(FetchRequest request) {
        return request.hasReplicaState()
                ? Math.max(request.replicaId(), request.replicaState().replicaId())
                : request.replicaId();
    }

    /** Identifies the follower, and which of its fetchers has sent the request. */
    long followerKey() {
        return ParallelFetchers.keyOf(brokerId, rack);
    }

    boolean isFollower() {
        return brokerId > NO_BROKER;
    }
}
