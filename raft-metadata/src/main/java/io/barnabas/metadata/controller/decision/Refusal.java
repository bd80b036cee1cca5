package io.barnabas.metadata.controller.decision;

import io.barnabas.protocol.ErrorCode;

/**
 * The reason why a request, or a part of it, is refused.
 *
 * @param message for the client; null if Kafka sends none
 */
public record Refusal(ErrorCode error, String message) {
    /** The client has used up its {@code controller_mutation_rate}. */
    public static final Refusal OVER_QUOTA = new Refusal(ErrorCode.THROTTLING_QUOTA_EXCEEDED, null);

    /** A refusal with the default message of the error. */
    public static Refusal of(ErrorCode error) {
        return new Refusal(error, error.message());
    }

    public static Refusal invalidRequest(String message) {
        return new Refusal(ErrorCode.INVALID_REQUEST, message);
    }

    public static Refusal invalidConfig(String message) {
        return new Refusal(ErrorCode.INVALID_CONFIG, message);
    }

    public static Refusal invalidAssignment(String message) {
        return new Refusal(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message);
    }

    /** Refuses a request that would cause more records than one batch may hold. */
    public static Refusal tooLarge() {
        return new Refusal(
                ErrorCode.POLICY_VIOLATION,
                "Unable to perform excessively large batch operation. One request may make at most "
                        + Decision.MAX_RECORDS
                        + " changes. A new topic counts once, and once more for each of its partitions and configs.");
    }
}
