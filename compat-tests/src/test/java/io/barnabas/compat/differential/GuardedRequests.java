package io.barnabas.compat.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Stream;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AllocateProducerIdsRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.AssignReplicasToDirsRequestData;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ControllerRegistrationRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterControllerRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateRaftVoterRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;

import static io.barnabas.compat.differential.Right.onCluster;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.CREATE_TOKENS;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_TOKENS;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.apache.kafka.common.resource.ResourceType.TRANSACTIONAL_ID;
import static org.apache.kafka.common.resource.ResourceType.USER;

/** The table of {@link AuthorizationIT}: requests of all APIs, and the rights that they need. */
final class GuardedRequests {
    /** The topics that are deleted or created begin like this. */
    static final String DOOMED = "doomed-";

    static final String FRESH = "fresh-";
    /** Follows the name of a group to name a group of the consumer protocol. */
    static final String OF_CONSUMERS = ".consumers";

    static final String TOKEN_OWNER = "owner";

    private static final int TIMEOUT_MS = 30_000;
    private static final int UNKNOWN_NODE = 77;
    private static final long UNKNOWN_PRODUCER = 7_777_777;
    private static final byte ANY = 1;

    private final List<GuardedRequest> requests = new ArrayList<>();
    private final Subjects subjects;
    private final String topic;
    private final Uuid topicId;
    private final String group;
    private final String transaction;

    /**
     * What the requests are about.
     *
     * @param doomed the topic that each version of DeleteTopics deletes by name; with 0, the one deleted by id
     * @param ids the ids of topics
     */
    record Subjects(
            String topic, String group, String transaction, IntFunction<String> doomed, Function<String, Uuid> ids) {}

    private GuardedRequests(Subjects subjects) {
        this.subjects = subjects;
        topic = subjects.topic;
        topicId = subjects.ids.apply(topic);
        group = subjects.group;
        transaction = subjects.transaction;
    }

    /** The requests that change what others would see come after those. */
    static List<GuardedRequest> about(Subjects subjects) {
        var all = new GuardedRequests(subjects);
        all.records();
        all.requests.addAll(GuardedShareFetches.about(all.group, all.topic, all.topicId));
        all.metadata();
        all.members();
        all.requests.addAll(GuardedShareGroups.about(all.group, all.topic));
        all.requests.addAll(GuardedStreamsRequests.about(subjects));
        all.transactions();
        ShareStateRequests.guard(all.topicId, all::add);
        all.offsets();
        all.configs();
        all.cluster();
        all.security();
        all.topics();
        all.nodes();
        return all.requests;
    }

    private GuardedRequest add(String name, ApiMessage message) {
        return addByVersion(name, version -> message);
    }

    private GuardedRequest addByVersion(String name, IntFunction<ApiMessage> message) {
        var request = new GuardedRequest(name, message);
        requests.add(request);
        return request;
    }

    private Right onTopic(AclOperation operation) {
        return new Right(operation, TOPIC, topic);
    }

    private Right onGroup(AclOperation operation) {
        return new Right(operation, GROUP, group);
    }

    private Right onTransaction(AclOperation operation) {
        return new Right(operation, TRANSACTIONAL_ID, transaction);
    }

    private void records() {
        var plain = Session.records(Compression.NONE, "a");
        var transactional = MemoryRecords.withTransactionalRecords(
                Compression.NONE, UNKNOWN_PRODUCER, (short) 0, 0, Session.simple(1_000, "a"));
        add("produce", produce(plain)).from(3).needs(onTopic(WRITE));
        add("produce in a transaction", produce(transactional).setTransactionalId(transaction))
                .from(3)
                .needs(onTopic(WRITE), onTransaction(WRITE));
        add("produce a transactional batch without an id", produce(transactional))
                .from(3);
        add("fetch", fetch()).needs(onTopic(READ));
        addByVersion(
                        "fetch as a follower",
                        version -> version < 15
                                ? fetch().setReplicaId(UNKNOWN_NODE)
                                : fetch().setReplicaState(
                                                new FetchRequestData.ReplicaState().setReplicaId(UNKNOWN_NODE)))
                .needs(onCluster(CLUSTER_ACTION))
                .roughly();
        var offsets = new ListOffsetsRequestData.ListOffsetsTopic()
                .setName(topic)
                .setPartitions(List.of(new ListOffsetsRequestData.ListOffsetsPartition().setTimestamp(-1)));
        add("list offsets", new ListOffsetsRequestData().setReplicaId(-1).setTopics(List.of(offsets)))
                .needs(onTopic(DESCRIBE));
        var epoch = new OffsetForLeaderEpochRequestData().setReplicaId(-1);
        epoch.topics()
                .add(new OffsetForLeaderEpochRequestData.OffsetForLeaderTopic()
                        .setTopic(topic)
                        .setPartitions(List.of(new OffsetForLeaderEpochRequestData.OffsetForLeaderPartition())));
        add("offset for leader epoch", epoch).needs(onTopic(DESCRIBE));
        add("offset for leader epoch as a follower", epoch).needs(onCluster(CLUSTER_ACTION));
        var deleted = new DeleteRecordsRequestData.DeleteRecordsTopic()
                .setName(topic)
                .setPartitions(List.of(new DeleteRecordsRequestData.DeleteRecordsPartition()));
        add(
                        "delete records",
                        new DeleteRecordsRequestData().setTimeoutMs(TIMEOUT_MS).setTopics(List.of(deleted)))
                .needs(onTopic(DELETE));
        add("describe producers", ClusterAdminScenarios.producers(topic, 0)).needs(onTopic(READ));
        add("describe log dirs", new DescribeLogDirsRequestData().setTopics(null))
                .needs(onCluster(DESCRIBE))
                .roughly();
        var dir = new AlterReplicaLogDirsRequestData.AlterReplicaLogDir().setPath("/elsewhere");
        dir.topics()
                .add(new AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic()
                        .setName(topic)
                        .setPartitions(List.of(0)));
        var dirs = new AlterReplicaLogDirsRequestData();
        dirs.dirs().add(dir);
        add("alter replica log dirs", dirs).needs(onCluster(ALTER));
    }

    private ProduceRequestData produce(MemoryRecords records) {
        var request = Session.produce(topic, 0, -1, records);
        var data = request.topicData().iterator().next().duplicate().setTopicId(topicId);
        return request.setTopicData(
                new ProduceRequestData.TopicProduceDataCollection(List.of(data).iterator()));
    }

    private FetchRequestData fetch() {
        return new FetchRequestData()
                .setMaxWaitMs(0)
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopic(topic)
                        .setTopicId(topicId)
                        .setPartitions(List.of(new FetchRequestData.FetchPartition().setPartitionMaxBytes(10_000)))));
    }

    private void metadata() {
        addByVersion("metadata of all", version -> new MetadataRequestData()
                        .setTopics(version == 0 ? List.of() : null)
                        .setIncludeTopicAuthorizedOperations(version >= 8)
                        .setIncludeClusterAuthorizedOperations(version >= 8 && version <= 10))
                .needs(onTopic(DESCRIBE));
        addByVersion("metadata", version -> ClientScenarios.metadata(version < 4, topic)
                        .setIncludeTopicAuthorizedOperations(version >= 8))
                .needs(onTopic(DESCRIBE));
        add(
                        "metadata, which WRITE implies",
                        ClientScenarios.metadata(false, topic).setIncludeTopicAuthorizedOperations(true))
                .from(12)
                .needs(onTopic(WRITE));
        var byId = new MetadataRequestData.MetadataRequestTopic().setName(null).setTopicId(topicId);
        add(
                        "metadata by id",
                        new MetadataRequestData()
                                .setAllowAutoTopicCreation(false)
                                .setTopics(List.of(byId)))
                .from(12)
                .needs(onTopic(DESCRIBE));
        add("describe partitions of all", new DescribeTopicPartitionsRequestData())
                .needs(onTopic(DESCRIBE));
        add(
                        "describe partitions",
                        new DescribeTopicPartitionsRequestData()
                                .setTopics(
                                        List.of(new DescribeTopicPartitionsRequestData.TopicRequest().setName(topic))))
                .needs(onTopic(DESCRIBE));
    }

    private void members() {
        addByVersion("find a group's coordinator", version -> find(version, group))
                .needs(onGroup(DESCRIBE));
        var join = new JoinGroupRequestData()
                .setGroupId(group)
                .setSessionTimeoutMs(1)
                .setProtocolType("consumer");
        join.protocols()
                .add(new JoinGroupRequestData.JoinGroupRequestProtocol()
                        .setName("range")
                        .setMetadata(new byte[0]));
        add("join", join).needs(onGroup(READ));
        add(
                        "sync",
                        new SyncGroupRequestData()
                                .setGroupId(group)
                                .setProtocolName("range")
                                .setProtocolType("consumer"))
                .needs(onGroup(READ));
        add("heartbeat", new HeartbeatRequestData().setGroupId(group)).needs(onGroup(READ));
        add("leave", new LeaveGroupRequestData().setGroupId(group).setMemberId("m"))
                .upTo(2)
                .needs(onGroup(READ));
        add(
                        "leave",
                        new LeaveGroupRequestData()
                                .setGroupId(group)
                                .setMembers(List.of(new LeaveGroupRequestData.MemberIdentity().setMemberId("m"))))
                .from(3)
                .needs(onGroup(READ));
        addByVersion("describe a group", version -> new DescribeGroupsRequestData()
                        .setGroups(List.of(group))
                        .setIncludeAuthorizedOperations(version >= 3))
                .needs(onGroup(DESCRIBE));
        add("list groups", new ListGroupsRequestData()).needs(onGroup(DESCRIBE)).roughly();
        add("list all groups", new ListGroupsRequestData())
                .needs(onCluster(DESCRIBE))
                .roughly();
        var consumers = group + OF_CONSUMERS;
        add(
                        "describe consumers",
                        new ConsumerGroupDescribeRequestData()
                                .setGroupIds(List.of(consumers))
                                .setIncludeAuthorizedOperations(true))
                .needs(new Right(DESCRIBE, GROUP, consumers), onTopic(DESCRIBE))
                .roughly();
        add("consumer heartbeat", joinConsumers(consumers).setSubscribedTopicNames(List.of(topic)))
                .needs(new Right(READ, GROUP, consumers), onTopic(DESCRIBE))
                .roughly();
    }

    /** A member joins, or joins again. */
    static ConsumerGroupHeartbeatRequestData joinConsumers(String groupId) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(groupId)
                .setMemberId("m")
                .setRebalanceTimeoutMs(600_000)
                .setTopicPartitions(List.of());
    }

    static FindCoordinatorRequestData find(int version, String key) {
        return version < 4
                ? new FindCoordinatorRequestData().setKey(key)
                : new FindCoordinatorRequestData().setCoordinatorKeys(List.of(key));
    }

    static OffsetCommitRequestData commit(String groupId, String topicName, Uuid id) {
        return new OffsetCommitRequestData()
                .setGroupId(groupId)
                .setTopics(List.of(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                        .setName(topicName)
                        .setTopicId(id)
                        .setPartitions(List.of(new OffsetCommitRequestData.OffsetCommitRequestPartition()))));
    }

    private void offsets() {
        add("commit", commit(group, topic, topicId)).needs(onGroup(READ), onTopic(READ));
        var oldTopic = new OffsetFetchRequestData.OffsetFetchRequestTopic()
                .setName(topic)
                .setPartitionIndexes(List.of(0));
        var newTopic = new OffsetFetchRequestData.OffsetFetchRequestTopics()
                .setName(topic)
                .setTopicId(topicId)
                .setPartitionIndexes(List.of(0));
        addByVersion("fetch offsets", version -> fetchOffsets(version, List.of(oldTopic), List.of(newTopic)))
                .needs(onGroup(DESCRIBE), onTopic(DESCRIBE));
        addByVersion("fetch all offsets", version -> fetchOffsets(version, null, null))
                .from(2)
                .needs(onGroup(DESCRIBE), onTopic(DESCRIBE));
        var deleted = new OffsetDeleteRequestData().setGroupId(group);
        deleted.topics()
                .add(new OffsetDeleteRequestData.OffsetDeleteRequestTopic()
                        .setName(topic)
                        .setPartitions(List.of(new OffsetDeleteRequestData.OffsetDeleteRequestPartition())));
        add("delete offsets", deleted).needs(onGroup(DELETE), onTopic(READ));
        add("delete a group", new DeleteGroupsRequestData().setGroupsNames(List.of(group)))
                .needs(onGroup(DELETE));
    }

    private OffsetFetchRequestData fetchOffsets(
            int version,
            List<OffsetFetchRequestData.OffsetFetchRequestTopic> oldTopics,
            List<OffsetFetchRequestData.OffsetFetchRequestTopics> newTopics) {
        return version < 8
                ? new OffsetFetchRequestData().setGroupId(group).setTopics(oldTopics)
                : new OffsetFetchRequestData()
                        .setGroups(List.of(new OffsetFetchRequestData.OffsetFetchRequestGroup()
                                .setGroupId(group)
                                .setTopics(newTopics)));
    }

    static InitProducerIdRequestData initProducer(String transactionalId) {
        return new InitProducerIdRequestData()
                .setTransactionalId(transactionalId)
                .setTransactionTimeoutMs(1_000);
    }

    private void transactions() {
        addByVersion("find a transaction's coordinator", version -> find(version, transaction)
                        .setKeyType((byte) 1))
                .from(1)
                .needs(onTransaction(DESCRIBE));
        add("init a producer", initProducer(null)).needs(onTopic(WRITE));
        add("init a producer as before Kafka 2.8", initProducer(null)).needs(onCluster(IDEMPOTENT_WRITE));
        add("init a transactional producer", initProducer(transaction)).needs(onTransaction(WRITE));
        add("describe a transaction", new DescribeTransactionsRequestData().setTransactionalIds(List.of(transaction)))
                .needs(onTransaction(DESCRIBE));
        add("list transactions", new ListTransactionsRequestData()).needs(onTransaction(DESCRIBE));
        var added = new AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic()
                .setName(topic)
                .setPartitions(List.of(0));
        var byClient = new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId(transaction)
                .setV3AndBelowProducerId(UNKNOWN_PRODUCER);
        byClient.v3AndBelowTopics().add(added.duplicate());
        add("add partitions", byClient).upTo(3).needs(onTransaction(WRITE), onTopic(WRITE));
        var one = new AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction()
                .setTransactionalId(transaction)
                .setProducerId(UNKNOWN_PRODUCER);
        one.topics().add(added);
        var byBroker = new AddPartitionsToTxnRequestData();
        byBroker.transactions().add(one);
        add("add partitions as a broker", byBroker).from(4).needs(onCluster(CLUSTER_ACTION));
        add(
                        "add offsets",
                        new AddOffsetsToTxnRequestData()
                                .setTransactionalId(transaction)
                                .setProducerId(UNKNOWN_PRODUCER)
                                .setGroupId(group))
                .needs(onTransaction(WRITE), onGroup(READ));
        add(
                        "end a transaction",
                        new EndTxnRequestData().setTransactionalId(transaction).setProducerId(UNKNOWN_PRODUCER))
                .needs(onTransaction(WRITE));
        add(
                        "commit in a transaction",
                        new TxnOffsetCommitRequestData()
                                .setTransactionalId(transaction)
                                .setProducerId(UNKNOWN_PRODUCER)
                                .setGroupId(group)
                                .setTopics(List.of(new TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic()
                                        .setName(topic)
                                        .setTopicId(topicId)
                                        .setPartitions(List.of(
                                                new TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition())))))
                .needs(onTransaction(WRITE), onGroup(READ), onTopic(READ));
        var markers = new WriteTxnMarkersRequestData()
                .setMarkers(List.of(new WriteTxnMarkersRequestData.WritableTxnMarker()
                        .setProducerId(UNKNOWN_PRODUCER)
                        .setTopics(List.of(new WriteTxnMarkersRequestData.WritableTxnMarkerTopic()
                                .setName(topic)
                                .setPartitionIndexes(List.of(9))))));
        add("write markers", markers).needs(onCluster(CLUSTER_ACTION));
        add("abort a transaction", markers).needs(onCluster(ALTER));
    }

    private void configs() {
        configs(ConfigResource.Type.TOPIC, topic, this::onTopic);
        configs(ConfigResource.Type.GROUP, group, this::onGroup);
        configs(ConfigResource.Type.BROKER, "", Right::onCluster);
        configs(ConfigResource.Type.BROKER, "1", Right::onCluster);
        configs(ConfigResource.Type.CLIENT_METRICS, "metrics", Right::onCluster);
        add("describe log levels", describeConfigs(ConfigResource.Type.BROKER_LOGGER, "1"))
                .needs(onCluster(DESCRIBE_CONFIGS))
                .roughly();
        add("change log levels", changeConfigs(ConfigResource.Type.BROKER_LOGGER, "1"))
                .needs(onCluster(ALTER_CONFIGS))
                .onController(onCluster(CLUSTER_ACTION));
        var invalid = changeConfigs(ConfigResource.Type.BROKER, "1");
        invalid.resources().forEach(resource -> resource.configs()
                .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName("num.io.threads")
                        .setValue("${env:HOME}")));
        add("change a broker's config to a variable", invalid)
                .needs(onCluster(ALTER_CONFIGS))
                .roughly();
        add("list config resources", new ListConfigResourcesRequestData())
                .needs(onCluster(DESCRIBE_CONFIGS))
                .roughly();
    }

    private void configs(ConfigResource.Type type, String name, Function<AclOperation, Right> right) {
        var label = " configs of " + type + (type == ConfigResource.Type.BROKER ? " " + name : "");
        add("describe" + label, describeConfigs(type, name))
                .needs(right.apply(DESCRIBE_CONFIGS))
                .roughly();
        var alter = new AlterConfigsRequestData().setValidateOnly(true);
        alter.resources()
                .add(new AlterConfigsRequestData.AlterConfigsResource()
                        .setResourceType(type.id())
                        .setResourceName(name));
        add("replace" + label, alter).needs(right.apply(ALTER_CONFIGS));
        add("change" + label, changeConfigs(type, name)).needs(right.apply(ALTER_CONFIGS));
    }

    private static DescribeConfigsRequestData describeConfigs(ConfigResource.Type type, String name) {
        return new DescribeConfigsRequestData()
                .setResources(List.of(new DescribeConfigsRequestData.DescribeConfigsResource()
                        .setResourceType(type.id())
                        .setResourceName(name)
                        .setConfigurationKeys(List.of("retention.ms", "num.io.threads", "root"))));
    }

    private static IncrementalAlterConfigsRequestData changeConfigs(ConfigResource.Type type, String name) {
        var change = new IncrementalAlterConfigsRequestData().setValidateOnly(true);
        change.resources()
                .add(new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                        .setResourceType(type.id())
                        .setResourceName(name));
        return change;
    }

    private void cluster() {
        add(
                        "api versions",
                        new ApiVersionsRequestData().setClientSoftwareName("n").setClientSoftwareVersion("1"))
                .roughly();
        add("describe the brokers", new DescribeClusterRequestData().setIncludeClusterAuthorizedOperations(true))
                .onController(onCluster(ALTER));
        add(
                        "describe the controllers",
                        new DescribeClusterRequestData()
                                .setEndpointType((byte) 2)
                                .setIncludeClusterAuthorizedOperations(true))
                .from(1)
                .onController(onCluster(ALTER));
        add(
                        "describe the quorum",
                        new DescribeQuorumRequestData()
                                .setTopics(List.of(new DescribeQuorumRequestData.TopicData()
                                        .setTopicName("__cluster_metadata")
                                        .setPartitions(List.of(new DescribeQuorumRequestData.PartitionData())))))
                .needs(onCluster(DESCRIBE))
                .roughly();
        var features = new UpdateFeaturesRequestData();
        features.featureUpdates()
                .add(new UpdateFeaturesRequestData.FeatureUpdateKey()
                        .setFeature("unknown")
                        .setMaxVersionLevel((short) 1));
        add("update features", features).needs(onCluster(ALTER)).roughly();
        var elect = new ElectLeadersRequestData();
        elect.topicPartitions()
                .add(new ElectLeadersRequestData.TopicPartitions()
                        .setTopic(topic)
                        .setPartitions(List.of(0)));
        add("elect leaders", elect).needs(onCluster(ALTER));
        add("elect all leaders", new ElectLeadersRequestData().setTopicPartitions(null))
                .needs(onCluster(ALTER))
                .roughly();
        add(
                        "cancel a reassignment",
                        new AlterPartitionReassignmentsRequestData()
                                .setTopics(List.of(new AlterPartitionReassignmentsRequestData.ReassignableTopic()
                                        .setName(topic)
                                        .setPartitions(List.of(
                                                new AlterPartitionReassignmentsRequestData.ReassignablePartition())))))
                .needs(onCluster(ALTER));
        add("list reassignments", new ListPartitionReassignmentsRequestData().setTopics(null))
                .needs(onCluster(DESCRIBE));
    }

    static CreateDelegationTokenRequestData createToken(String owner) {
        return new CreateDelegationTokenRequestData()
                .setOwnerPrincipalType("User")
                .setOwnerPrincipalName(owner);
    }

    private void security() {
        add(
                        "describe acls",
                        new DescribeAclsRequestData()
                                .setPrincipalFilter("User:unknown")
                                .setResourceTypeFilter(ANY)
                                .setPatternTypeFilter(ANY)
                                .setOperation(ANY)
                                .setPermissionType(ANY))
                .needs(onCluster(DESCRIBE));
        add(
                        "create acls",
                        new CreateAclsRequestData()
                                .setCreations(List.of(onTopic(READ).toAcl("other", AclPermissionType.ALLOW))))
                .needs(onCluster(ALTER));
        add(
                        "delete acls",
                        new DeleteAclsRequestData()
                                .setFilters(List.of(new DeleteAclsRequestData.DeleteAclsFilter()
                                        .setPrincipalFilter("User:unknown")
                                        .setResourceTypeFilter(ANY)
                                        .setPatternTypeFilter(ANY)
                                        .setOperation(ANY)
                                        .setPermissionType(ANY))))
                .needs(onCluster(ALTER));
        add("create a token for another user", createToken("other"))
                .from(3)
                .needs(new Right(CREATE_TOKENS, USER, "User:other"))
                .roughly();
        add(
                        "describe the tokens of another user",
                        new DescribeDelegationTokenRequestData()
                                .setOwners(List.of(new DescribeDelegationTokenRequestData.DescribeDelegationTokenOwner()
                                        .setPrincipalType("User")
                                        .setPrincipalName(TOKEN_OWNER))))
                .needs(new Right(DESCRIBE_TOKENS, USER, "User:" + TOKEN_OWNER))
                .roughly();
        add("renew a token", new RenewDelegationTokenRequestData().setHmac(new byte[] {1}));
        add("expire a token", new ExpireDelegationTokenRequestData().setHmac(new byte[] {1}));
        add("describe quotas", new DescribeClientQuotasRequestData()).needs(onCluster(DESCRIBE_CONFIGS));
        add(
                        "alter quotas",
                        new AlterClientQuotasRequestData()
                                .setValidateOnly(true)
                                .setEntries(List.of(new AlterClientQuotasRequestData.EntryData()
                                        .setEntity(List.of(new AlterClientQuotasRequestData.EntityData()
                                                .setEntityType("user")
                                                .setEntityName("other")))
                                        .setOps(List.of(new AlterClientQuotasRequestData.OpData()
                                                .setKey("producer_byte_rate")
                                                .setValue(1_000))))))
                .needs(onCluster(ALTER_CONFIGS));
        add(
                        "describe scram users",
                        new DescribeUserScramCredentialsRequestData()
                                .setUsers(List.of(
                                        new DescribeUserScramCredentialsRequestData.UserName().setName("other"))))
                .needs(onCluster(DESCRIBE));
        add(
                        "delete a scram user",
                        new AlterUserScramCredentialsRequestData()
                                .setDeletions(List.of(new AlterUserScramCredentialsRequestData.ScramCredentialDeletion()
                                        .setName("other")
                                        .setMechanism((byte) 1))))
                .needs(onCluster(ALTER));
        add("sasl handshake", new SaslHandshakeRequestData().setMechanism("PLAIN"))
                .from(1)
                .roughly();
        add("sasl authenticate", new SaslAuthenticateRequestData());
    }

    private void topics() {
        add("create a topic that exists", create(topic)).needs(onTopic(CREATE));
        add("create a topic", create(FRESH + topic)).upTo(4).needs(new Right(CREATE, TOPIC, FRESH));
        add("create any topic", create(FRESH + topic)).upTo(4).needs(onCluster(CREATE));
        add("create any topic and see its configs", create(FRESH + topic))
                .from(5)
                .needs(onCluster(CREATE), new Right(DESCRIBE_CONFIGS, TOPIC, FRESH))
                .roughly();
        add("create a topic and see its configs", create(FRESH + topic))
                .from(5)
                .needs(new Right(CREATE, TOPIC, FRESH), new Right(DESCRIBE_CONFIGS, TOPIC, FRESH))
                .roughly();
        var more = new CreatePartitionsRequestData().setValidateOnly(true).setTimeoutMs(TIMEOUT_MS);
        more.topics()
                .add(new CreatePartitionsRequestData.CreatePartitionsTopic()
                        .setName(topic)
                        .setCount(3)
                        .setAssignments(null));
        add("create partitions", more).needs(onTopic(ALTER));
        var mayDelete = new Right(DELETE, TOPIC, DOOMED);
        addByVersion(
                        "delete a topic",
                        version -> version < 6
                                ? new DeleteTopicsRequestData()
                                        .setTimeoutMs(TIMEOUT_MS)
                                        .setTopicNames(List.of(subjects.doomed.apply(version)))
                                : delete(subjects.doomed.apply(version), Uuid.ZERO_UUID))
                .needs(mayDelete);
        add("delete a topic by id", delete(null, subjects.ids.apply(subjects.doomed.apply(0))))
                .from(6)
                .needs(mayDelete);
        addByVersion("create a topic automatically", version -> ClientScenarios.metadata(true, FRESH + version))
                .from(12)
                .needs(new Right(DESCRIBE, TOPIC, FRESH), new Right(CREATE, TOPIC, FRESH))
                .roughly();
    }

    private static CreateTopicsRequestData create(String name) {
        var create = new CreateTopicsRequestData().setValidateOnly(true).setTimeoutMs(TIMEOUT_MS);
        create.topics()
                .add(new CreateTopicsRequestData.CreatableTopic()
                        .setName(name)
                        .setNumPartitions(1)
                        .setReplicationFactor((short) 1));
        return create;
    }

    private static DeleteTopicsRequestData delete(String name, Uuid id) {
        return new DeleteTopicsRequestData()
                .setTimeoutMs(TIMEOUT_MS)
                .setTopics(List.of(new DeleteTopicsRequestData.DeleteTopicState()
                        .setName(name)
                        .setTopicId(id)));
    }

    private void nodes() {
        var alter = onCluster(ALTER);
        add("unregister a broker", new UnregisterBrokerRequestData().setBrokerId(UNKNOWN_NODE))
                .needs(alter);
        add("unregister a controller", new UnregisterControllerRequestData().setControllerId(UNKNOWN_NODE))
                .needs(alter)
                .roughly();
        add("add a voter", new AddRaftVoterRequestData().setVoterId(UNKNOWN_NODE))
                .needs(alter)
                .roughly();
        add("remove a voter", new RemoveRaftVoterRequestData().setVoterId(UNKNOWN_NODE))
                .needs(alter)
                .roughly();
        Stream.of(
                        new UpdateRaftVoterRequestData().setVoterId(UNKNOWN_NODE),
                        new BrokerRegistrationRequestData()
                                .setBrokerId(UNKNOWN_NODE)
                                .setClusterId("other"),
                        new BrokerHeartbeatRequestData().setBrokerId(UNKNOWN_NODE),
                        new AlterPartitionRequestData().setBrokerId(UNKNOWN_NODE),
                        new AllocateProducerIdsRequestData().setBrokerId(UNKNOWN_NODE),
                        new AssignReplicasToDirsRequestData().setBrokerId(UNKNOWN_NODE),
                        new ControllerRegistrationRequestData().setControllerId(UNKNOWN_NODE + 1))
                .forEach(request -> add("act as a node", request)
                        .needs(onCluster(CLUSTER_ACTION))
                        .roughly());
    }
}
