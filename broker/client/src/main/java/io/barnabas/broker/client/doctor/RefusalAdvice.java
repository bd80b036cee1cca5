package io.barnabas.broker.client.doctor;

import java.util.Optional;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;

/** The finding that an error leads to if it lasts or recurs, and what to do about it. */
record RefusalAdvice(FindingKind kind, String advice) {
    private static final String MEMORY =
            "the broker is short of memory for clients' state; its log then names the limit";

    /** Empty for an error that is part of normal work, or that the rules for groups and transactions explain better. */
    static Optional<RefusalAdvice> of(ErrorCode error, ApiKey api) {
        return (api == ApiKey.PRODUCE ? ofWrite(error) : Optional.<String>empty())
                .map(advice -> new RefusalAdvice(FindingKind.CLIENT_WRITES_REFUSED, advice))
                .or(() -> ofCluster(error).map(advice -> new RefusalAdvice(FindingKind.CLIENT_BLOCKED, advice)))
                .or(() -> ofSetting(error).map(advice -> new RefusalAdvice(FindingKind.CLIENT_REFUSED, advice)))
                .or(() -> ofCommit(error, api))
                .or(() -> ofClient(error));
    }

    private static Optional<RefusalAdvice> ofCommit(ErrorCode error, ApiKey api) {
        if (error != ErrorCode.UNKNOWN_MEMBER_ID || (api != ApiKey.OFFSET_COMMIT && api != ApiKey.TXN_OFFSET_COMMIT)) {
            return Optional.empty();
        }
        return advise(
                FindingKind.CLIENT_REFUSED,
                "A group with members takes commits only from them. If the client uses assign(), give it its own"
                        + " group.id. If it subscribes, the group keeps removing it: raise its max.poll.interval.ms.");
    }

    private static Optional<String> ofWrite(ErrorCode error) {
        return Optional.ofNullable(
                switch (error) {
                    case MESSAGE_TOO_LARGE ->
                        "Let the producer send smaller records or batches (batch.size), or compress them.";
                    case RECORD_LIST_TOO_LARGE ->
                        "Let the producer send smaller batches, or raise the topic's segment.bytes above their size.";
                    case INVALID_RECORD, CORRUPT_MESSAGE ->
                        "Correct the producer. A topic with cleanup.policy=compact needs a key in each record.";
                    case INVALID_TIMESTAMP ->
                        "Correct the clock of the broker or the producer, whichever is wrong. If both are right, correct the"
                                + " timestamps, which are in milliseconds, or widen the topic's"
                                + " message.timestamp.before.max.ms and message.timestamp.after.max.ms.";
                    case POLICY_VIOLATION ->
                        "If \"barnabas mirror status\" lists the topic, write to the source until the cut-over."
                                + " Otherwise " + MEMORY + ".";
                    case INVALID_REQUIRED_ACKS -> "Set the producer's acks to all, 1 or 0.";
                    case INVALID_TOPIC_EXCEPTION -> "Write to another topic. Only brokers write to internal ones.";
                    default -> null;
                });
    }

    private static Optional<String> ofCluster(ErrorCode error) {
        return Optional.ofNullable(
                switch (error) {
                    case NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS_AFTER_APPEND ->
                        "Bring the topic's replicas back into sync, or lower its min.insync.replicas to their number.";
                    case LEADER_NOT_AVAILABLE, NOT_LEADER_OR_FOLLOWER ->
                        "Start the brokers that hold the topic. If it has leaders, check that each broker has its own"
                                + " address in advertised.listeners, and that no load balancer stands between.";
                    case KAFKA_STORAGE_ERROR ->
                        "Free space on the broker's disk, or repair the disk or the log. The broker's log says which.";
                    case COORDINATOR_NOT_AVAILABLE ->
                        "Start the brokers that __consumer_offsets and __transaction_state need. If all are running, "
                                + MEMORY + ".";
                    default -> null;
                });
    }

    private static Optional<String> ofSetting(ErrorCode error) {
        return Optional.ofNullable(
                switch (error) {
                    case INCONSISTENT_GROUP_PROTOCOL ->
                        "Give all members of the group a common partition.assignment.strategy, and give each"
                                + " application its own group.id.";
                    case INVALID_SESSION_TIMEOUT ->
                        "Set the consumer's session.timeout.ms between the broker's group.min.session.timeout.ms and"
                                + " group.max.session.timeout.ms.";
                    case INVALID_TRANSACTION_TIMEOUT ->
                        "Lower the producer's transaction.timeout.ms to the broker's transaction.max.timeout.ms, or"
                                + " raise that.";
                    case GROUP_MAX_SIZE_REACHED ->
                        "Run fewer members, or raise the broker's limit for this type of group, such as group.max.size.";
                    case UNSUPPORTED_ASSIGNOR ->
                        "Set the consumer's group.remote.assignor to one of the broker's group.consumer.assignors.";
                    case INVALID_GROUP_ID -> "Give the consumer a valid group.id.";
                    case INVALID_REGULAR_EXPRESSION -> "Correct the consumer's pattern, which has the syntax of RE2.";
                    case OFFSET_METADATA_TOO_LARGE ->
                        "Commit less metadata, or raise the broker's offset.metadata.max.bytes.";
                    case INVALID_COMMIT_OFFSET_SIZE ->
                        "Commit fewer partitions at once. If the commits are small, " + MEMORY + ".";
                    case INVALID_TOPIC_EXCEPTION ->
                        "Correct the topic's name, which may have up to 249 letters, digits, dots, dashes and"
                                + " underscores.";
                    case INVALID_REPLICATION_FACTOR ->
                        "Ask for no more replicas than the cluster has brokers. For a topic that is created"
                                + " automatically, lower the broker's default.replication.factor.";
                    case POLICY_VIOLATION ->
                        "Read the error message in the client's log, which names the policy or the limit.";
                    case UNKNOWN_SERVER_ERROR -> "Look for the cause in the broker's log, and report it as a bug.";
                    default -> null;
                });
    }

    private static Optional<RefusalAdvice> ofClient(ErrorCode error) {
        return switch (error) {
            case TOPIC_AUTHORIZATION_FAILED,
                    GROUP_AUTHORIZATION_FAILED,
                    TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                    CLUSTER_AUTHORIZATION_FAILED ->
                advise(
                        FindingKind.CLIENT_NOT_AUTHORIZED,
                        "If the client uses the wrong name or user, correct it. Its log names what it was refused.");
            case UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID ->
                advise(
                        FindingKind.CLIENT_TOPIC_MISSING,
                        "Correct the topic or the partition in the client, and restart it.");
            case PRODUCER_FENCED, INVALID_PRODUCER_EPOCH ->
                advise(
                        FindingKind.CLIENT_FENCED,
                        "Give each running producer its own transactional.id. If only one has this id, its"
                                + " transactions take too long: raise its transaction.timeout.ms.");
            case FENCED_INSTANCE_ID, UNRELEASED_INSTANCE_ID ->
                advise(FindingKind.CLIENT_FENCED, "Give each running consumer its own group.instance.id.");
            case UNSUPPORTED_VERSION, UNSUPPORTED_COMPRESSION_TYPE, UNSUPPORTED_FOR_MESSAGE_FORMAT ->
                advise(
                        FindingKind.CLIENT_UNSUPPORTED,
                        "Upgrade the client's library, and remove any setting that pins it to an old protocol version."
                                + " If it uses a new feature, enable that in the cluster.");
            default -> Optional.empty();
        };
    }

    private static Optional<RefusalAdvice> advise(FindingKind kind, String advice) {
        return Optional.of(new RefusalAdvice(kind, advice));
    }
}
