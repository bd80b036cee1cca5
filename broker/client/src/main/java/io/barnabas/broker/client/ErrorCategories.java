package io.barnabas.broker.client;

import io.barnabas.protocol.ErrorCode;

/** Sorts Kafka's errors by what a client can do about them. */
public final class ErrorCategories {
    private ErrorCategories() {}

    /** Whether the error of a partition may go away if its leader is looked up again. */
    public static boolean isAboutLeaders(ErrorCode error) {
        return switch (error) {
            case NOT_LEADER_OR_FOLLOWER,
                    LEADER_NOT_AVAILABLE,
                    FENCED_LEADER_EPOCH,
                    UNKNOWN_LEADER_EPOCH,
                    OFFSET_NOT_AVAILABLE,
                    REPLICA_NOT_AVAILABLE,
                    KAFKA_STORAGE_ERROR,
                    UNKNOWN_TOPIC_OR_PARTITION,
                    UNKNOWN_TOPIC_ID,
                    INCONSISTENT_TOPIC_ID -> true;
            default -> false;
        };
    }

    /** Whether the right node will answer the request once it has loaded its state. */
    static boolean isLoading(ErrorCode error) {
        return error == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS || error == ErrorCode.COORDINATOR_NOT_AVAILABLE;
    }

    /** Whether the request did not reach a coordinator or controller that was ready for it. */
    static boolean missedItsNode(ErrorCode error) {
        return isLoading(error)
                || error == ErrorCode.NOT_COORDINATOR
                || error == ErrorCode.NOT_CONTROLLER
                || error == ErrorCode.NETWORK_EXCEPTION;
    }

    /** Whether a group has moved on without the member that sent the request. */
    public static boolean isAboutMembership(ErrorCode error) {
        return switch (error) {
            case UNKNOWN_MEMBER_ID,
                    ILLEGAL_GENERATION,
                    REBALANCE_IN_PROGRESS,
                    STALE_MEMBER_EPOCH,
                    FENCED_MEMBER_EPOCH -> true;
            default -> false;
        };
    }

    /** Whether the error ends when the cluster is well again. Programs that run for long outlast such errors. */
    public static boolean isTemporary(ErrorCode error) {
        return isAboutLeaders(error)
                || missedItsNode(error)
                || error == ErrorCode.BROKER_NOT_AVAILABLE
                || error == ErrorCode.REQUEST_TIMED_OUT
                || error == ErrorCode.NOT_ENOUGH_REPLICAS
                || error == ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND
                || error == ErrorCode.UNSTABLE_OFFSET_COMMIT;
    }
}
