package io.barnabas.broker.request;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.AddPartitionsToTxnRequest;
import io.barnabas.protocol.message.AlterConfigsRequest;
import io.barnabas.protocol.message.AlterShareGroupOffsetsRequest;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ConsumerGroupHeartbeatRequest;
import io.barnabas.protocol.message.CreatePartitionsRequest;
import io.barnabas.protocol.message.CreateTopicsRequest;
import io.barnabas.protocol.message.DeleteGroupsRequest;
import io.barnabas.protocol.message.DeleteRecordsRequest;
import io.barnabas.protocol.message.DeleteShareGroupOffsetsRequest;
import io.barnabas.protocol.message.DeleteTopicsRequest;
import io.barnabas.protocol.message.DescribeLogDirsRequest;
import io.barnabas.protocol.message.DescribeTopicPartitionsRequest;
import io.barnabas.protocol.message.ElectLeadersRequest;
import io.barnabas.protocol.message.FindCoordinatorRequest;
import io.barnabas.protocol.message.IncrementalAlterConfigsRequest;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.message.OffsetCommitRequest;
import io.barnabas.protocol.message.OffsetDeleteRequest;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.ShareAcknowledgeRequest;
import io.barnabas.protocol.message.ShareGroupHeartbeatRequest;
import io.barnabas.protocol.message.TxnOffsetCommitRequest;
import io.barnabas.protocol.wire.ApiMessage;

import static io.barnabas.broker.request.ResourceType.GROUP;
import static io.barnabas.broker.request.ResourceType.TOPIC;
import static io.barnabas.broker.request.ResourceType.TRANSACTIONAL_ID;
import static io.barnabas.protocol.acl.AclOperation.ALTER;
import static io.barnabas.protocol.acl.AclOperation.ALTER_CONFIGS;
import static io.barnabas.protocol.acl.AclOperation.CLUSTER_ACTION;
import static io.barnabas.protocol.acl.AclOperation.CREATE;
import static io.barnabas.protocol.acl.AclOperation.DELETE;
import static io.barnabas.protocol.acl.AclOperation.DESCRIBE;
import static io.barnabas.protocol.acl.AclOperation.DESCRIBE_CONFIGS;
import static io.barnabas.protocol.acl.AclOperation.READ;
import static io.barnabas.protocol.acl.AclOperation.WRITE;

/** Asks what the handlers with effects will ask, as far as their requests tell. See {@link Handler#foresee}. */
final class ForeseenQuestions {
    /** The handlers of these APIs change nothing while a question is open, so they can find their questions themselves. */
    static final Set<ApiKey> REPEATABLE = EnumSet.of(
            ApiKey.METADATA,
            ApiKey.DESCRIBE_TOPIC_PARTITIONS,
            ApiKey.DESCRIBE_CLUSTER,
            ApiKey.DESCRIBE_CONFIGS,
            ApiKey.DESCRIBE_PRODUCERS,
            ApiKey.DESCRIBE_DELEGATION_TOKEN,
            ApiKey.LIST_OFFSETS,
            ApiKey.OFFSET_FOR_LEADER_EPOCH,
            ApiKey.OFFSET_FETCH,
            ApiKey.LIST_GROUPS,
            ApiKey.DESCRIBE_GROUPS,
            ApiKey.CONSUMER_GROUP_DESCRIBE,
            ApiKey.SHARE_GROUP_DESCRIBE,
            ApiKey.STREAMS_GROUP_DESCRIBE,
            ApiKey.DESCRIBE_SHARE_GROUP_OFFSETS,
            ApiKey.LIST_TRANSACTIONS,
            ApiKey.DESCRIBE_TRANSACTIONS,
            ApiKey.DESCRIBE_TIERING,
            ApiKey.NODE_REPORT);

    private static final short FIRST_LOG_DIRS_ERROR_VERSION = 3;

    private final RequestContext context;
    private final Handler<?> handler;

    ForeseenQuestions(RequestContext context, Handler<?> handler) {
        this.context = context;
        this.handler = handler;
    }

    /** Whether the response to a failed request could look like an empty list. */
    static boolean lacksErrorField(RequestContext context, ApiMessage request) {
        return (request instanceof MetadataRequest metadata
                        && (metadata.topics() == null || metadata.topics().isEmpty()))
                || (request instanceof DescribeTopicPartitionsRequest described
                        && described.topics().isEmpty())
                || (request instanceof ElectLeadersRequest && context.apiVersion() == 0)
                || (request instanceof DescribeLogDirsRequest && context.apiVersion() < FIRST_LOG_DIRS_ERROR_VERSION);
    }

    void ask(ApiMessage request) {
        switch (handler.api()) {
            case PRODUCE -> produce((ProduceRequest) request);
            case CREATE_TOPICS -> createTopics((CreateTopicsRequest) request);
            case DELETE_TOPICS -> deleteTopics((DeleteTopicsRequest) request);
            case FIND_COORDINATOR -> findCoordinator((FindCoordinatorRequest) request);
            case ADD_PARTITIONS_TO_TXN -> addPartitions((AddPartitionsToTxnRequest) request);
            case SHARE_ACKNOWLEDGE -> acknowledge((ShareAcknowledgeRequest) request);
            case CONSUMER_GROUP_HEARTBEAT ->
                subscribe(((ConsumerGroupHeartbeatRequest) request).subscribedTopicNames());
            case SHARE_GROUP_HEARTBEAT -> subscribe(((ShareGroupHeartbeatRequest) request).subscribedTopicNames());
            case EXPIRE_DELEGATION_TOKEN -> context.allowsOnClusterQuietly(ALTER);
            case DELETE_RECORDS ->
                ((DeleteRecordsRequest) request).topics().forEach(topic -> onTopic(DELETE, topic.name()));
            case CREATE_PARTITIONS ->
                ((CreatePartitionsRequest) request).topics().forEach(topic -> onTopic(ALTER, topic.name()));
            case ALTER_CONFIGS ->
                ((AlterConfigsRequest) request)
                        .resources()
                        .forEach(one -> configure(one.resourceType(), one.resourceName()));
            case INCREMENTAL_ALTER_CONFIGS ->
                ((IncrementalAlterConfigsRequest) request)
                        .resources()
                        .forEach(one -> configure(one.resourceType(), one.resourceName()));
            case OFFSET_COMMIT ->
                ((OffsetCommitRequest) request)
                        .topics()
                        .forEach(topic -> onTopic(READ, nameOf(topic.name(), topic.topicId())));
            case TXN_OFFSET_COMMIT ->
                ((TxnOffsetCommitRequest) request)
                        .topics()
                        .forEach(topic -> onTopic(READ, nameOf(topic.name(), topic.topicId())));
            case OFFSET_DELETE ->
                ((OffsetDeleteRequest) request).topics().forEach(topic -> onTopic(READ, topic.name()));
            case DELETE_GROUPS ->
                ((DeleteGroupsRequest) request).groupsNames().forEach(group -> context.allows(DELETE, GROUP, group));
            case ALTER_SHARE_GROUP_OFFSETS ->
                ((AlterShareGroupOffsetsRequest) request).topics().forEach(topic -> onTopic(READ, topic.topicName()));
            case DELETE_SHARE_GROUP_OFFSETS ->
                ((DeleteShareGroupOffsetsRequest) request).topics().forEach(topic -> onTopic(READ, topic.topicName()));

            default -> {}
        }
    }

    private void produce(ProduceRequest request) {
        if (request.transactionalId() != null) {
            context.allows(WRITE, TRANSACTIONAL_ID, request.transactionalId());
        }
        request.topicData().forEach(topic -> onTopic(WRITE, nameOf(topic.name(), topic.topicId())));
    }

    private void createTopics(CreateTopicsRequest request) {
        boolean createsAll = context.allowsOnClusterQuietly(CREATE);
        for (var topic : request.topics()) {
            if (!createsAll) {
                onTopic(CREATE, topic.name());
            }
            context.allowsQuietly(DESCRIBE_CONFIGS, TOPIC, topic.name());
        }
    }

    private void deleteTopics(DeleteTopicsRequest request) {
        if (!context.allowsOnClusterQuietly(DELETE)) {
            Stream.concat(
                            request.topicNames().stream(),
                            request.topics().stream().map(topic -> nameOf(topic.name(), topic.topicId())))
                    .filter(name -> onTopic(DESCRIBE, name))
                    .forEach(name -> onTopic(DELETE, name));
        }
    }

    private void configure(byte type, String name) {
        switch (type) {
            case ResponseCheck.TOPIC_CONFIGS -> onTopic(ALTER_CONFIGS, name);
            case ResponseCheck.GROUP_CONFIGS -> context.allows(ALTER_CONFIGS, GROUP, name);
            default -> context.allowsOnCluster(ALTER_CONFIGS);
        }
        if (type == ResponseCheck.LOG_LEVELS) {
            // A controller demands this instead.
            context.allowsOnClusterQuietly(CLUSTER_ACTION);
        }
    }

    private void findCoordinator(FindCoordinatorRequest request) {
        if (request.keyType() == ResponseCheck.SHARE_KEY) {
            context.allowsOnCluster(CLUSTER_ACTION);
        } else {
            var keys = context.apiVersion() < ResponseCheck.FIRST_FIND_MANY_VERSION
                    ? List.of(request.key())
                    : request.coordinatorKeys();
            var type = request.keyType() == ResponseCheck.GROUP_KEY ? GROUP : TRANSACTIONAL_ID;
            keys.forEach(key -> context.allows(DESCRIBE, type, key));
        }
    }

    private void addPartitions(AddPartitionsToTxnRequest request) {
        if (context.apiVersion() >= ResponseCheck.FIRST_BROKER_TRANSACTIONS_VERSION) {
            context.allowsOnCluster(CLUSTER_ACTION);
        } else if (context.allows(WRITE, TRANSACTIONAL_ID, request.v3AndBelowTransactionalId())) {
            request.v3AndBelowTopics().forEach(topic -> onTopic(WRITE, topic.name()));
        }
    }

    private void acknowledge(ShareAcknowledgeRequest request) {
        if (request.groupId() != null && context.allows(READ, GROUP, request.groupId())) {
            request.topics().forEach(topic -> onTopic(READ, handler.topicName(topic.topicId())));
        }
    }

    private void subscribe(List<String> topics) {
        if (topics != null) {
            topics.forEach(topic -> onTopic(DESCRIBE, topic));
        }
    }

    /** Null for an unknown id. */
    private String nameOf(String name, Uuid id) {
        return id.equals(Uuid.ZERO) ? name : handler.topicName(id);
    }

    private boolean onTopic(AclOperation operation, String name) {
        return name != null && context.allows(operation, TOPIC, name);
    }
}
