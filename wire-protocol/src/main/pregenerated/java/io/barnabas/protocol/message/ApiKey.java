package io.barnabas.protocol.message;

import java.util.Optional;

import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.MalformedMessageException;
import io.barnabas.protocol.wire.WireReader;

/** Every API of Kafka's protocol, and our own between nodes (1000 and above), with the versions of its schema. */
public enum ApiKey {
    PRODUCE(0, "Produce", 3, 13, 13, 9, 9, true, false),
    FETCH(1, "Fetch", 4, 18, 18, 12, 12, true, true),
    LIST_OFFSETS(2, "ListOffsets", 1, 11, 11, 6, 6, true, false),
    METADATA(3, "Metadata", 0, 13, 13, 9, 9, true, false),
    LEADER_AND_ISR(4, "LeaderAndIsr", 0, -1, -1, Short.MAX_VALUE, Short.MAX_VALUE, false, false),
    STOP_REPLICA(5, "StopReplica", 0, -1, -1, Short.MAX_VALUE, Short.MAX_VALUE, false, false),
    UPDATE_METADATA(6, "UpdateMetadata", 0, -1, -1, Short.MAX_VALUE, Short.MAX_VALUE, false, false),
    CONTROLLED_SHUTDOWN(7, "ControlledShutdown", 0, -1, -1, Short.MAX_VALUE, Short.MAX_VALUE, false, false),
    OFFSET_COMMIT(8, "OffsetCommit", 2, 10, 10, 8, 8, true, false),
    OFFSET_FETCH(9, "OffsetFetch", 1, 10, 10, 6, 6, true, false),
    FIND_COORDINATOR(10, "FindCoordinator", 0, 6, 6, 3, 3, true, false),
    JOIN_GROUP(11, "JoinGroup", 0, 9, 9, 6, 6, true, false),
    HEARTBEAT(12, "Heartbeat", 0, 4, 4, 4, 4, true, false),
    LEAVE_GROUP(13, "LeaveGroup", 0, 5, 5, 4, 4, true, false),
    SYNC_GROUP(14, "SyncGroup", 0, 5, 5, 4, 4, true, false),
    DESCRIBE_GROUPS(15, "DescribeGroups", 0, 6, 6, 5, 5, true, false),
    LIST_GROUPS(16, "ListGroups", 0, 5, 5, 3, 3, true, false),
    SASL_HANDSHAKE(17, "SaslHandshake", 0, 1, 1, Short.MAX_VALUE, Short.MAX_VALUE, true, true),
    API_VERSIONS(18, "ApiVersions", 0, 5, 5, 3, 3, true, true),
    CREATE_TOPICS(19, "CreateTopics", 2, 7, 7, 5, 5, true, true),
    DELETE_TOPICS(20, "DeleteTopics", 1, 6, 6, 4, 4, true, true),
    DELETE_RECORDS(21, "DeleteRecords", 0, 2, 2, 2, 2, true, false),
    INIT_PRODUCER_ID(22, "InitProducerId", 0, 5, 6, 2, 2, true, false),
    OFFSET_FOR_LEADER_EPOCH(23, "OffsetForLeaderEpoch", 2, 4, 4, 4, 4, true, false),
    ADD_PARTITIONS_TO_TXN(24, "AddPartitionsToTxn", 0, 5, 5, 3, 3, true, false),
    ADD_OFFSETS_TO_TXN(25, "AddOffsetsToTxn", 0, 4, 4, 3, 3, true, false),
    END_TXN(26, "EndTxn", 0, 5, 5, 3, 3, true, false),
    WRITE_TXN_MARKERS(27, "WriteTxnMarkers", 1, 2, 2, 1, 1, true, false),
    TXN_OFFSET_COMMIT(28, "TxnOffsetCommit", 0, 6, 6, 3, 3, true, false),
    DESCRIBE_ACLS(29, "DescribeAcls", 1, 3, 3, 2, 2, true, true),
    CREATE_ACLS(30, "CreateAcls", 1, 3, 3, 2, 2, true, true),
    DELETE_ACLS(31, "DeleteAcls", 1, 3, 3, 2, 2, true, true),
    DESCRIBE_CONFIGS(32, "DescribeConfigs", 1, 4, 4, 4, 4, true, true),
    ALTER_CONFIGS(33, "AlterConfigs", 0, 2, 2, 2, 2, true, true),
    ALTER_REPLICA_LOG_DIRS(34, "AlterReplicaLogDirs", 1, 2, 2, 2, 2, true, false),
    DESCRIBE_LOG_DIRS(35, "DescribeLogDirs", 1, 5, 5, 2, 2, true, false),
    SASL_AUTHENTICATE(36, "SaslAuthenticate", 0, 2, 2, 2, 2, true, true),
    CREATE_PARTITIONS(37, "CreatePartitions", 0, 3, 3, 2, 2, true, true),
    CREATE_DELEGATION_TOKEN(38, "CreateDelegationToken", 1, 3, 3, 2, 2, true, true),
    RENEW_DELEGATION_TOKEN(39, "RenewDelegationToken", 1, 2, 2, 2, 2, true, true),
    EXPIRE_DELEGATION_TOKEN(40, "ExpireDelegationToken", 1, 2, 2, 2, 2, true, true),
    DESCRIBE_DELEGATION_TOKEN(41, "DescribeDelegationToken", 1, 3, 3, 2, 2, true, true),
    DELETE_GROUPS(42, "DeleteGroups", 0, 3, 3, 2, 2, true, false),
    ELECT_LEADERS(43, "ElectLeaders", 0, 2, 2, 2, 2, true, true),
    INCREMENTAL_ALTER_CONFIGS(44, "IncrementalAlterConfigs", 0, 1, 1, 1, 1, true, true),
    ALTER_PARTITION_REASSIGNMENTS(45, "AlterPartitionReassignments", 0, 1, 1, 0, 0, true, true),
    LIST_PARTITION_REASSIGNMENTS(46, "ListPartitionReassignments", 0, 0, 0, 0, 0, true, true),
    OFFSET_DELETE(47, "OffsetDelete", 0, 0, 0, Short.MAX_VALUE, Short.MAX_VALUE, true, false),
    DESCRIBE_CLIENT_QUOTAS(48, "DescribeClientQuotas", 0, 1, 1, 1, 1, true, false),
    ALTER_CLIENT_QUOTAS(49, "AlterClientQuotas", 0, 1, 1, 1, 1, true, true),
    DESCRIBE_USER_SCRAM_CREDENTIALS(50, "DescribeUserScramCredentials", 0, 0, 0, 0, 0, true, true),
    ALTER_USER_SCRAM_CREDENTIALS(51, "AlterUserScramCredentials", 0, 0, 0, 0, 0, true, true),
    VOTE(52, "Vote", 0, 2, 2, 0, 0, false, true),
    BEGIN_QUORUM_EPOCH(53, "BeginQuorumEpoch", 0, 1, 1, 1, 1, false, true),
    END_QUORUM_EPOCH(54, "EndQuorumEpoch", 0, 1, 1, 1, 1, false, true),
    DESCRIBE_QUORUM(55, "DescribeQuorum", 0, 2, 2, 0, 0, true, true),
    ALTER_PARTITION(56, "AlterPartition", 2, 3, 3, 2, 2, false, true),
    UPDATE_FEATURES(57, "UpdateFeatures", 0, 2, 2, 0, 0, true, true),
    ENVELOPE(58, "Envelope", 0, 0, 0, 0, 0, false, true),
    FETCH_SNAPSHOT(59, "FetchSnapshot", 0, 1, 1, 0, 0, false, true),
    DESCRIBE_CLUSTER(60, "DescribeCluster", 0, 2, 2, 0, 0, true, true),
    DESCRIBE_PRODUCERS(61, "DescribeProducers", 0, 0, 0, 0, 0, true, false),
    BROKER_REGISTRATION(62, "BrokerRegistration", 0, 4, 4, 0, 0, false, true),
    BROKER_HEARTBEAT(63, "BrokerHeartbeat", 0, 2, 2, 0, 0, false, true),
    UNREGISTER_BROKER(64, "UnregisterBroker", 0, 0, 0, 0, 0, true, true),
    DESCRIBE_TRANSACTIONS(65, "DescribeTransactions", 0, 0, 0, 0, 0, true, false),
    LIST_TRANSACTIONS(66, "ListTransactions", 0, 2, 2, 0, 0, true, false),
    ALLOCATE_PRODUCER_IDS(67, "AllocateProducerIds", 0, 0, 0, 0, 0, false, true),
    CONSUMER_GROUP_HEARTBEAT(68, "ConsumerGroupHeartbeat", 0, 1, 1, 0, 0, true, false),
    CONSUMER_GROUP_DESCRIBE(69, "ConsumerGroupDescribe", 0, 1, 1, 0, 0, true, false),
    CONTROLLER_REGISTRATION(70, "ControllerRegistration", 0, 0, 0, 0, 0, false, true),
    GET_TELEMETRY_SUBSCRIPTIONS(71, "GetTelemetrySubscriptions", 0, 0, 0, 0, 0, true, false),
    PUSH_TELEMETRY(72, "PushTelemetry", 0, 0, 0, 0, 0, true, false),
    ASSIGN_REPLICAS_TO_DIRS(73, "AssignReplicasToDirs", 0, 0, 0, 0, 0, false, true),
    LIST_CONFIG_RESOURCES(74, "ListConfigResources", 0, 1, 1, 0, 0, true, false),
    DESCRIBE_TOPIC_PARTITIONS(75, "DescribeTopicPartitions", 0, 0, 0, 0, 0, true, false),
    SHARE_GROUP_HEARTBEAT(76, "ShareGroupHeartbeat", 1, 1, 1, 1, 1, true, false),
    SHARE_GROUP_DESCRIBE(77, "ShareGroupDescribe", 1, 1, 1, 1, 1, true, false),
    SHARE_FETCH(78, "ShareFetch", 1, 2, 2, 1, 1, true, false),
    SHARE_ACKNOWLEDGE(79, "ShareAcknowledge", 1, 2, 2, 1, 1, true, false),
    ADD_RAFT_VOTER(80, "AddRaftVoter", 0, 1, 1, 0, 0, true, true),
    REMOVE_RAFT_VOTER(81, "RemoveRaftVoter", 0, 0, 0, 0, 0, true, true),
    UPDATE_RAFT_VOTER(82, "UpdateRaftVoter", 0, 0, 0, 0, 0, false, true),
    INITIALIZE_SHARE_GROUP_STATE(83, "InitializeShareGroupState", 0, 0, 0, 0, 0, true, false),
    READ_SHARE_GROUP_STATE(84, "ReadShareGroupState", 0, 0, 0, 0, 0, true, false),
    WRITE_SHARE_GROUP_STATE(85, "WriteShareGroupState", 0, 1, 1, 0, 0, true, false),
    DELETE_SHARE_GROUP_STATE(86, "DeleteShareGroupState", 0, 0, 0, 0, 0, true, false),
    READ_SHARE_GROUP_STATE_SUMMARY(87, "ReadShareGroupStateSummary", 0, 1, 1, 0, 0, true, false),
    STREAMS_GROUP_HEARTBEAT(88, "StreamsGroupHeartbeat", 0, 1, 1, 0, 0, true, false),
    STREAMS_GROUP_DESCRIBE(89, "StreamsGroupDescribe", 0, 1, 1, 0, 0, true, false),
    DESCRIBE_SHARE_GROUP_OFFSETS(90, "DescribeShareGroupOffsets", 0, 1, 1, 0, 0, true, false),
    ALTER_SHARE_GROUP_OFFSETS(91, "AlterShareGroupOffsets", 0, 0, 0, 0, 0, true, false),
    DELETE_SHARE_GROUP_OFFSETS(92, "DeleteShareGroupOffsets", 0, 0, 0, 0, 0, true, false),
    STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE(93, "StreamsGroupTopologyDescriptionUpdate", 0, 0, 0, 0, 0, true, false),
    UNREGISTER_CONTROLLER(94, "UnregisterController", 0, 0, 0, 0, 0, true, true),
    RAFT_MESSAGE(1000, "RaftMessage", 0, 0, 0, 0, 0, false, true),
    FORWARD_TO_CONTROLLER(1001, "ForwardToController", 0, 0, 0, 0, 0, false, true),
    METADATA_FEED(1002, "MetadataFeed", 0, 0, 0, 0, 0, false, true),
    NODE_REPORT(1003, "NodeReport", 0, 0, 0, 0, 0, true, true),
    FULL_LOG_DIRS(1004, "FullLogDirs", 0, 0, 0, 0, 0, false, true),
    ABANDON_HISTORY(1005, "AbandonHistory", 0, 0, 0, 0, 0, false, true),
    COMPACTION_PROGRESS(1006, "CompactionProgress", 0, 0, 0, 0, 0, true, false),
    DISK_USAGE(1007, "DiskUsage", 0, 0, 0, 0, 0, false, true);

    private static final ApiKey[] BY_ID = byId();

    private final short id;
    private final String title;
    private final short lowestVersion;
    private final short highestVersion;
    private final short latestVersion;
    private final short firstFlexibleRequest;
    private final short firstFlexibleResponse;
    private final boolean onBroker;
    private final boolean onController;

    ApiKey(int id, String title, int lowestVersion, int highestVersion, int latestVersion, int firstFlexibleRequest, int firstFlexibleResponse, boolean onBroker, boolean onController) {
        this.id = (short) id;
        this.lowestVersion = (short) lowestVersion;
        this.highestVersion = (short) highestVersion;
        this.latestVersion = (short) latestVersion;
        this.firstFlexibleRequest = (short) firstFlexibleRequest;
        this.firstFlexibleResponse = (short) firstFlexibleResponse;
        this.title = title;
        this.onBroker = onBroker;
        this.onController = onController;
    }

    /** The number on the wire. */
    public short id() {
        return id;
    }

    /** The name in Kafka's documentation, such as OffsetForLeaderEpoch. */
    public String title() {
        return title;
    }

    /** The lowest version; above highestVersion() if Kafka has removed the API. */
    public short lowestVersion() {
        return lowestVersion;
    }

    /** The highest released version. */
    public short highestVersion() {
        return highestVersion;
    }

    /** The highest version of the schema, released or not. */
    public short latestVersion() {
        return latestVersion;
    }

    /** Whether Kafka serves it on a broker's listeners. */
    public boolean onBroker() {
        return onBroker;
    }

    /** Whether Kafka serves it on a controller's listeners. */
    public boolean onController() {
        return onController;
    }

    public static Optional<ApiKey> of(short id) {
        return id < 0 || id >= BY_ID.length ? Optional.empty() : Optional.ofNullable(BY_ID[id]);
    }

    /** 2 in versions with tagged fields, 1 in older ones. */
    public short requestHeaderVersion(short apiVersion) {
        return (short) (apiVersion >= firstFlexibleRequest ? 2 : 1);
    }

    /** Always 0 for ApiVersions, so that clients of any version can read the response (KIP-511). */
    public short responseHeaderVersion(short apiVersion) {
        return (short) (this != API_VERSIONS && apiVersion >= firstFlexibleResponse ? 1 : 0);
    }

    public ApiMessage readRequest(WireReader reader, short version) {
        if (version < lowestVersion || version > latestVersion) {
            throw new MalformedMessageException(title + " has no version " + version);
        }
        return switch (this) {
            case PRODUCE -> io.barnabas.protocol.message.ProduceRequest.read(reader, version);
            case FETCH -> io.barnabas.protocol.message.FetchRequest.read(reader, version);
            case LIST_OFFSETS -> io.barnabas.protocol.message.ListOffsetsRequest.read(reader, version);
            case METADATA -> io.barnabas.protocol.message.MetadataRequest.read(reader, version);
            case OFFSET_COMMIT -> io.barnabas.protocol.message.OffsetCommitRequest.read(reader, version);
            case OFFSET_FETCH -> io.barnabas.protocol.message.OffsetFetchRequest.read(reader, version);
            case FIND_COORDINATOR -> io.barnabas.protocol.message.FindCoordinatorRequest.read(reader, version);
            case JOIN_GROUP -> io.barnabas.protocol.message.JoinGroupRequest.read(reader, version);
            case HEARTBEAT -> io.barnabas.protocol.message.HeartbeatRequest.read(reader, version);
            case LEAVE_GROUP -> io.barnabas.protocol.message.LeaveGroupRequest.read(reader, version);
            case SYNC_GROUP -> io.barnabas.protocol.message.SyncGroupRequest.read(reader, version);
            case DESCRIBE_GROUPS -> io.barnabas.protocol.message.DescribeGroupsRequest.read(reader, version);
            case LIST_GROUPS -> io.barnabas.protocol.message.ListGroupsRequest.read(reader, version);
            case SASL_HANDSHAKE -> io.barnabas.protocol.message.SaslHandshakeRequest.read(reader, version);
            case API_VERSIONS -> io.barnabas.protocol.message.ApiVersionsRequest.read(reader, version);
            case CREATE_TOPICS -> io.barnabas.protocol.message.CreateTopicsRequest.read(reader, version);
            case DELETE_TOPICS -> io.barnabas.protocol.message.DeleteTopicsRequest.read(reader, version);
            case DELETE_RECORDS -> io.barnabas.protocol.message.DeleteRecordsRequest.read(reader, version);
            case INIT_PRODUCER_ID -> io.barnabas.protocol.message.InitProducerIdRequest.read(reader, version);
            case OFFSET_FOR_LEADER_EPOCH -> io.barnabas.protocol.message.OffsetForLeaderEpochRequest.read(reader, version);
            case ADD_PARTITIONS_TO_TXN -> io.barnabas.protocol.message.AddPartitionsToTxnRequest.read(reader, version);
            case ADD_OFFSETS_TO_TXN -> io.barnabas.protocol.message.AddOffsetsToTxnRequest.read(reader, version);
            case END_TXN -> io.barnabas.protocol.message.EndTxnRequest.read(reader, version);
            case WRITE_TXN_MARKERS -> io.barnabas.protocol.message.WriteTxnMarkersRequest.read(reader, version);
            case TXN_OFFSET_COMMIT -> io.barnabas.protocol.message.TxnOffsetCommitRequest.read(reader, version);
            case DESCRIBE_ACLS -> io.barnabas.protocol.message.DescribeAclsRequest.read(reader, version);
            case CREATE_ACLS -> io.barnabas.protocol.message.CreateAclsRequest.read(reader, version);
            case DELETE_ACLS -> io.barnabas.protocol.message.DeleteAclsRequest.read(reader, version);
            case DESCRIBE_CONFIGS -> io.barnabas.protocol.message.DescribeConfigsRequest.read(reader, version);
            case ALTER_CONFIGS -> io.barnabas.protocol.message.AlterConfigsRequest.read(reader, version);
            case ALTER_REPLICA_LOG_DIRS -> io.barnabas.protocol.message.AlterReplicaLogDirsRequest.read(reader, version);
            case DESCRIBE_LOG_DIRS -> io.barnabas.protocol.message.DescribeLogDirsRequest.read(reader, version);
            case SASL_AUTHENTICATE -> io.barnabas.protocol.message.SaslAuthenticateRequest.read(reader, version);
            case CREATE_PARTITIONS -> io.barnabas.protocol.message.CreatePartitionsRequest.read(reader, version);
            case CREATE_DELEGATION_TOKEN -> io.barnabas.protocol.message.CreateDelegationTokenRequest.read(reader, version);
            case RENEW_DELEGATION_TOKEN -> io.barnabas.protocol.message.RenewDelegationTokenRequest.read(reader, version);
            case EXPIRE_DELEGATION_TOKEN -> io.barnabas.protocol.message.ExpireDelegationTokenRequest.read(reader, version);
            case DESCRIBE_DELEGATION_TOKEN -> io.barnabas.protocol.message.DescribeDelegationTokenRequest.read(reader, version);
            case DELETE_GROUPS -> io.barnabas.protocol.message.DeleteGroupsRequest.read(reader, version);
            case ELECT_LEADERS -> io.barnabas.protocol.message.ElectLeadersRequest.read(reader, version);
            case INCREMENTAL_ALTER_CONFIGS -> io.barnabas.protocol.message.IncrementalAlterConfigsRequest.read(reader, version);
            case ALTER_PARTITION_REASSIGNMENTS -> io.barnabas.protocol.message.AlterPartitionReassignmentsRequest.read(reader, version);
            case LIST_PARTITION_REASSIGNMENTS -> io.barnabas.protocol.message.ListPartitionReassignmentsRequest.read(reader, version);
            case OFFSET_DELETE -> io.barnabas.protocol.message.OffsetDeleteRequest.read(reader, version);
            case DESCRIBE_CLIENT_QUOTAS -> io.barnabas.protocol.message.DescribeClientQuotasRequest.read(reader, version);
            case ALTER_CLIENT_QUOTAS -> io.barnabas.protocol.message.AlterClientQuotasRequest.read(reader, version);
            case DESCRIBE_USER_SCRAM_CREDENTIALS -> io.barnabas.protocol.message.DescribeUserScramCredentialsRequest.read(reader, version);
            case ALTER_USER_SCRAM_CREDENTIALS -> io.barnabas.protocol.message.AlterUserScramCredentialsRequest.read(reader, version);
            case VOTE -> io.barnabas.protocol.message.VoteRequest.read(reader, version);
            case BEGIN_QUORUM_EPOCH -> io.barnabas.protocol.message.BeginQuorumEpochRequest.read(reader, version);
            case END_QUORUM_EPOCH -> io.barnabas.protocol.message.EndQuorumEpochRequest.read(reader, version);
            case DESCRIBE_QUORUM -> io.barnabas.protocol.message.DescribeQuorumRequest.read(reader, version);
            case ALTER_PARTITION -> io.barnabas.protocol.message.AlterPartitionRequest.read(reader, version);
            case UPDATE_FEATURES -> io.barnabas.protocol.message.UpdateFeaturesRequest.read(reader, version);
            case ENVELOPE -> io.barnabas.protocol.message.EnvelopeRequest.read(reader, version);
            case FETCH_SNAPSHOT -> io.barnabas.protocol.message.FetchSnapshotRequest.read(reader, version);
            case DESCRIBE_CLUSTER -> io.barnabas.protocol.message.DescribeClusterRequest.read(reader, version);
            case DESCRIBE_PRODUCERS -> io.barnabas.protocol.message.DescribeProducersRequest.read(reader, version);
            case BROKER_REGISTRATION -> io.barnabas.protocol.message.BrokerRegistrationRequest.read(reader, version);
            case BROKER_HEARTBEAT -> io.barnabas.protocol.message.BrokerHeartbeatRequest.read(reader, version);
            case UNREGISTER_BROKER -> io.barnabas.protocol.message.UnregisterBrokerRequest.read(reader, version);
            case DESCRIBE_TRANSACTIONS -> io.barnabas.protocol.message.DescribeTransactionsRequest.read(reader, version);
            case LIST_TRANSACTIONS -> io.barnabas.protocol.message.ListTransactionsRequest.read(reader, version);
            case ALLOCATE_PRODUCER_IDS -> io.barnabas.protocol.message.AllocateProducerIdsRequest.read(reader, version);
            case CONSUMER_GROUP_HEARTBEAT -> io.barnabas.protocol.message.ConsumerGroupHeartbeatRequest.read(reader, version);
            case CONSUMER_GROUP_DESCRIBE -> io.barnabas.protocol.message.ConsumerGroupDescribeRequest.read(reader, version);
            case CONTROLLER_REGISTRATION -> io.barnabas.protocol.message.ControllerRegistrationRequest.read(reader, version);
            case GET_TELEMETRY_SUBSCRIPTIONS -> io.barnabas.protocol.message.GetTelemetrySubscriptionsRequest.read(reader, version);
            case PUSH_TELEMETRY -> io.barnabas.protocol.message.PushTelemetryRequest.read(reader, version);
            case ASSIGN_REPLICAS_TO_DIRS -> io.barnabas.protocol.message.AssignReplicasToDirsRequest.read(reader, version);
            case LIST_CONFIG_RESOURCES -> io.barnabas.protocol.message.ListConfigResourcesRequest.read(reader, version);
            case DESCRIBE_TOPIC_PARTITIONS -> io.barnabas.protocol.message.DescribeTopicPartitionsRequest.read(reader, version);
            case SHARE_GROUP_HEARTBEAT -> io.barnabas.protocol.message.ShareGroupHeartbeatRequest.read(reader, version);
            case SHARE_GROUP_DESCRIBE -> io.barnabas.protocol.message.ShareGroupDescribeRequest.read(reader, version);
            case SHARE_FETCH -> io.barnabas.protocol.message.ShareFetchRequest.read(reader, version);
            case SHARE_ACKNOWLEDGE -> io.barnabas.protocol.message.ShareAcknowledgeRequest.read(reader, version);
            case ADD_RAFT_VOTER -> io.barnabas.protocol.message.AddRaftVoterRequest.read(reader, version);
            case REMOVE_RAFT_VOTER -> io.barnabas.protocol.message.RemoveRaftVoterRequest.read(reader, version);
            case UPDATE_RAFT_VOTER -> io.barnabas.protocol.message.UpdateRaftVoterRequest.read(reader, version);
            case INITIALIZE_SHARE_GROUP_STATE -> io.barnabas.protocol.message.InitializeShareGroupStateRequest.read(reader, version);
            case READ_SHARE_GROUP_STATE -> io.barnabas.protocol.message.ReadShareGroupStateRequest.read(reader, version);
            case WRITE_SHARE_GROUP_STATE -> io.barnabas.protocol.message.WriteShareGroupStateRequest.read(reader, version);
            case DELETE_SHARE_GROUP_STATE -> io.barnabas.protocol.message.DeleteShareGroupStateRequest.read(reader, version);
            case READ_SHARE_GROUP_STATE_SUMMARY -> io.barnabas.protocol.message.ReadShareGroupStateSummaryRequest.read(reader, version);
            case STREAMS_GROUP_HEARTBEAT -> io.barnabas.protocol.message.StreamsGroupHeartbeatRequest.read(reader, version);
            case STREAMS_GROUP_DESCRIBE -> io.barnabas.protocol.message.StreamsGroupDescribeRequest.read(reader, version);
            case DESCRIBE_SHARE_GROUP_OFFSETS -> io.barnabas.protocol.message.DescribeShareGroupOffsetsRequest.read(reader, version);
            case ALTER_SHARE_GROUP_OFFSETS -> io.barnabas.protocol.message.AlterShareGroupOffsetsRequest.read(reader, version);
            case DELETE_SHARE_GROUP_OFFSETS -> io.barnabas.protocol.message.DeleteShareGroupOffsetsRequest.read(reader, version);
            case STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE -> io.barnabas.protocol.message.StreamsGroupTopologyDescriptionUpdateRequest.read(reader, version);
            case UNREGISTER_CONTROLLER -> io.barnabas.protocol.message.UnregisterControllerRequest.read(reader, version);
            case RAFT_MESSAGE -> io.barnabas.protocol.message.RaftMessageRequest.read(reader, version);
            case FORWARD_TO_CONTROLLER -> io.barnabas.protocol.message.ForwardToControllerRequest.read(reader, version);
            case METADATA_FEED -> io.barnabas.protocol.message.MetadataFeedRequest.read(reader, version);
            case NODE_REPORT -> io.barnabas.protocol.message.NodeReportRequest.read(reader, version);
            case FULL_LOG_DIRS -> io.barnabas.protocol.message.FullLogDirsRequest.read(reader, version);
            case ABANDON_HISTORY -> io.barnabas.protocol.message.AbandonHistoryRequest.read(reader, version);
            case COMPACTION_PROGRESS -> io.barnabas.protocol.message.CompactionProgressRequest.read(reader, version);
            case DISK_USAGE -> io.barnabas.protocol.message.DiskUsageRequest.read(reader, version);
            default -> throw new MalformedMessageException(title + " was removed from Kafka's protocol");
        };
    }

    public ApiMessage readResponse(WireReader reader, short version) {
        if (version < lowestVersion || version > latestVersion) {
            throw new MalformedMessageException(title + " has no version " + version);
        }
        return switch (this) {
            case PRODUCE -> io.barnabas.protocol.message.ProduceResponse.read(reader, version);
            case FETCH -> io.barnabas.protocol.message.FetchResponse.read(reader, version);
            case LIST_OFFSETS -> io.barnabas.protocol.message.ListOffsetsResponse.read(reader, version);
            case METADATA -> io.barnabas.protocol.message.MetadataResponse.read(reader, version);
            case OFFSET_COMMIT -> io.barnabas.protocol.message.OffsetCommitResponse.read(reader, version);
            case OFFSET_FETCH -> io.barnabas.protocol.message.OffsetFetchResponse.read(reader, version);
            case FIND_COORDINATOR -> io.barnabas.protocol.message.FindCoordinatorResponse.read(reader, version);
            case JOIN_GROUP -> io.barnabas.protocol.message.JoinGroupResponse.read(reader, version);
            case HEARTBEAT -> io.barnabas.protocol.message.HeartbeatResponse.read(reader, version);
            case LEAVE_GROUP -> io.barnabas.protocol.message.LeaveGroupResponse.read(reader, version);
            case SYNC_GROUP -> io.barnabas.protocol.message.SyncGroupResponse.read(reader, version);
            case DESCRIBE_GROUPS -> io.barnabas.protocol.message.DescribeGroupsResponse.read(reader, version);
            case LIST_GROUPS -> io.barnabas.protocol.message.ListGroupsResponse.read(reader, version);
            case SASL_HANDSHAKE -> io.barnabas.protocol.message.SaslHandshakeResponse.read(reader, version);
            case API_VERSIONS -> io.barnabas.protocol.message.ApiVersionsResponse.read(reader, version);
            case CREATE_TOPICS -> io.barnabas.protocol.message.CreateTopicsResponse.read(reader, version);
            case DELETE_TOPICS -> io.barnabas.protocol.message.DeleteTopicsResponse.read(reader, version);
            case DELETE_RECORDS -> io.barnabas.protocol.message.DeleteRecordsResponse.read(reader, version);
            case INIT_PRODUCER_ID -> io.barnabas.protocol.message.InitProducerIdResponse.read(reader, version);
            case OFFSET_FOR_LEADER_EPOCH -> io.barnabas.protocol.message.OffsetForLeaderEpochResponse.read(reader, version);
            case ADD_PARTITIONS_TO_TXN -> io.barnabas.protocol.message.AddPartitionsToTxnResponse.read(reader, version);
            case ADD_OFFSETS_TO_TXN -> io.barnabas.protocol.message.AddOffsetsToTxnResponse.read(reader, version);
            case END_TXN -> io.barnabas.protocol.message.EndTxnResponse.read(reader, version);
            case WRITE_TXN_MARKERS -> io.barnabas.protocol.message.WriteTxnMarkersResponse.read(reader, version);
            case TXN_OFFSET_COMMIT -> io.barnabas.protocol.message.TxnOffsetCommitResponse.read(reader, version);
            case DESCRIBE_ACLS -> io.barnabas.protocol.message.DescribeAclsResponse.read(reader, version);
            case CREATE_ACLS -> io.barnabas.protocol.message.CreateAclsResponse.read(reader, version);
            case DELETE_ACLS -> io.barnabas.protocol.message.DeleteAclsResponse.read(reader, version);
            case DESCRIBE_CONFIGS -> io.barnabas.protocol.message.DescribeConfigsResponse.read(reader, version);
            case ALTER_CONFIGS -> io.barnabas.protocol.message.AlterConfigsResponse.read(reader, version);
            case ALTER_REPLICA_LOG_DIRS -> io.barnabas.protocol.message.AlterReplicaLogDirsResponse.read(reader, version);
            case DESCRIBE_LOG_DIRS -> io.barnabas.protocol.message.DescribeLogDirsResponse.read(reader, version);
            case SASL_AUTHENTICATE -> io.barnabas.protocol.message.SaslAuthenticateResponse.read(reader, version);
            case CREATE_PARTITIONS -> io.barnabas.protocol.message.CreatePartitionsResponse.read(reader, version);
            case CREATE_DELEGATION_TOKEN -> io.barnabas.protocol.message.CreateDelegationTokenResponse.read(reader, version);
            case RENEW_DELEGATION_TOKEN -> io.barnabas.protocol.message.RenewDelegationTokenResponse.read(reader, version);
            case EXPIRE_DELEGATION_TOKEN -> io.barnabas.protocol.message.ExpireDelegationTokenResponse.read(reader, version);
            case DESCRIBE_DELEGATION_TOKEN -> io.barnabas.protocol.message.DescribeDelegationTokenResponse.read(reader, version);
            case DELETE_GROUPS -> io.barnabas.protocol.message.DeleteGroupsResponse.read(reader, version);
            case ELECT_LEADERS -> io.barnabas.protocol.message.ElectLeadersResponse.read(reader, version);
            case INCREMENTAL_ALTER_CONFIGS -> io.barnabas.protocol.message.IncrementalAlterConfigsResponse.read(reader, version);
            case ALTER_PARTITION_REASSIGNMENTS -> io.barnabas.protocol.message.AlterPartitionReassignmentsResponse.read(reader, version);
            case LIST_PARTITION_REASSIGNMENTS -> io.barnabas.protocol.message.ListPartitionReassignmentsResponse.read(reader, version);
            case OFFSET_DELETE -> io.barnabas.protocol.message.OffsetDeleteResponse.read(reader, version);
            case DESCRIBE_CLIENT_QUOTAS -> io.barnabas.protocol.message.DescribeClientQuotasResponse.read(reader, version);
            case ALTER_CLIENT_QUOTAS -> io.barnabas.protocol.message.AlterClientQuotasResponse.read(reader, version);
            case DESCRIBE_USER_SCRAM_CREDENTIALS -> io.barnabas.protocol.message.DescribeUserScramCredentialsResponse.read(reader, version);
            case ALTER_USER_SCRAM_CREDENTIALS -> io.barnabas.protocol.message.AlterUserScramCredentialsResponse.read(reader, version);
            case VOTE -> io.barnabas.protocol.message.VoteResponse.read(reader, version);
            case BEGIN_QUORUM_EPOCH -> io.barnabas.protocol.message.BeginQuorumEpochResponse.read(reader, version);
            case END_QUORUM_EPOCH -> io.barnabas.protocol.message.EndQuorumEpochResponse.read(reader, version);
            case DESCRIBE_QUORUM -> io.barnabas.protocol.message.DescribeQuorumResponse.read(reader, version);
            case ALTER_PARTITION -> io.barnabas.protocol.message.AlterPartitionResponse.read(reader, version);
            case UPDATE_FEATURES -> io.barnabas.protocol.message.UpdateFeaturesResponse.read(reader, version);
            case ENVELOPE -> io.barnabas.protocol.message.EnvelopeResponse.read(reader, version);
            case FETCH_SNAPSHOT -> io.barnabas.protocol.message.FetchSnapshotResponse.read(reader, version);
            case DESCRIBE_CLUSTER -> io.barnabas.protocol.message.DescribeClusterResponse.read(reader, version);
            case DESCRIBE_PRODUCERS -> io.barnabas.protocol.message.DescribeProducersResponse.read(reader, version);
            case BROKER_REGISTRATION -> io.barnabas.protocol.message.BrokerRegistrationResponse.read(reader, version);
            case BROKER_HEARTBEAT -> io.barnabas.protocol.message.BrokerHeartbeatResponse.read(reader, version);
            case UNREGISTER_BROKER -> io.barnabas.protocol.message.UnregisterBrokerResponse.read(reader, version);
            case DESCRIBE_TRANSACTIONS -> io.barnabas.protocol.message.DescribeTransactionsResponse.read(reader, version);
            case LIST_TRANSACTIONS -> io.barnabas.protocol.message.ListTransactionsResponse.read(reader, version);
            case ALLOCATE_PRODUCER_IDS -> io.barnabas.protocol.message.AllocateProducerIdsResponse.read(reader, version);
            case CONSUMER_GROUP_HEARTBEAT -> io.barnabas.protocol.message.ConsumerGroupHeartbeatResponse.read(reader, version);
            case CONSUMER_GROUP_DESCRIBE -> io.barnabas.protocol.message.ConsumerGroupDescribeResponse.read(reader, version);
            case CONTROLLER_REGISTRATION -> io.barnabas.protocol.message.ControllerRegistrationResponse.read(reader, version);
            case GET_TELEMETRY_SUBSCRIPTIONS -> io.barnabas.protocol.message.GetTelemetrySubscriptionsResponse.read(reader, version);
            case PUSH_TELEMETRY -> io.barnabas.protocol.message.PushTelemetryResponse.read(reader, version);
            case ASSIGN_REPLICAS_TO_DIRS -> io.barnabas.protocol.message.AssignReplicasToDirsResponse.read(reader, version);
            case LIST_CONFIG_RESOURCES -> io.barnabas.protocol.message.ListConfigResourcesResponse.read(reader, version);
            case DESCRIBE_TOPIC_PARTITIONS -> io.barnabas.protocol.message.DescribeTopicPartitionsResponse.read(reader, version);
            case SHARE_GROUP_HEARTBEAT -> io.barnabas.protocol.message.ShareGroupHeartbeatResponse.read(reader, version);
            case SHARE_GROUP_DESCRIBE -> io.barnabas.protocol.message.ShareGroupDescribeResponse.read(reader, version);
            case SHARE_FETCH -> io.barnabas.protocol.message.ShareFetchResponse.read(reader, version);
            case SHARE_ACKNOWLEDGE -> io.barnabas.protocol.message.ShareAcknowledgeResponse.read(reader, version);
            case ADD_RAFT_VOTER -> io.barnabas.protocol.message.AddRaftVoterResponse.read(reader, version);
            case REMOVE_RAFT_VOTER -> io.barnabas.protocol.message.RemoveRaftVoterResponse.read(reader, version);
            case UPDATE_RAFT_VOTER -> io.barnabas.protocol.message.UpdateRaftVoterResponse.read(reader, version);
            case INITIALIZE_SHARE_GROUP_STATE -> io.barnabas.protocol.message.InitializeShareGroupStateResponse.read(reader, version);
            case READ_SHARE_GROUP_STATE -> io.barnabas.protocol.message.ReadShareGroupStateResponse.read(reader, version);
            case WRITE_SHARE_GROUP_STATE -> io.barnabas.protocol.message.WriteShareGroupStateResponse.read(reader, version);
            case DELETE_SHARE_GROUP_STATE -> io.barnabas.protocol.message.DeleteShareGroupStateResponse.read(reader, version);
            case READ_SHARE_GROUP_STATE_SUMMARY -> io.barnabas.protocol.message.ReadShareGroupStateSummaryResponse.read(reader, version);
            case STREAMS_GROUP_HEARTBEAT -> io.barnabas.protocol.message.StreamsGroupHeartbeatResponse.read(reader, version);
            case STREAMS_GROUP_DESCRIBE -> io.barnabas.protocol.message.StreamsGroupDescribeResponse.read(reader, version);
            case DESCRIBE_SHARE_GROUP_OFFSETS -> io.barnabas.protocol.message.DescribeShareGroupOffsetsResponse.read(reader, version);
            case ALTER_SHARE_GROUP_OFFSETS -> io.barnabas.protocol.message.AlterShareGroupOffsetsResponse.read(reader, version);
            case DELETE_SHARE_GROUP_OFFSETS -> io.barnabas.protocol.message.DeleteShareGroupOffsetsResponse.read(reader, version);
            case STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE -> io.barnabas.protocol.message.StreamsGroupTopologyDescriptionUpdateResponse.read(reader, version);
            case UNREGISTER_CONTROLLER -> io.barnabas.protocol.message.UnregisterControllerResponse.read(reader, version);
            case RAFT_MESSAGE -> io.barnabas.protocol.message.RaftMessageResponse.read(reader, version);
            case FORWARD_TO_CONTROLLER -> io.barnabas.protocol.message.ForwardToControllerResponse.read(reader, version);
            case METADATA_FEED -> io.barnabas.protocol.message.MetadataFeedResponse.read(reader, version);
            case NODE_REPORT -> io.barnabas.protocol.message.NodeReportResponse.read(reader, version);
            case FULL_LOG_DIRS -> io.barnabas.protocol.message.FullLogDirsResponse.read(reader, version);
            case ABANDON_HISTORY -> io.barnabas.protocol.message.AbandonHistoryResponse.read(reader, version);
            case COMPACTION_PROGRESS -> io.barnabas.protocol.message.CompactionProgressResponse.read(reader, version);
            case DISK_USAGE -> io.barnabas.protocol.message.DiskUsageResponse.read(reader, version);
            default -> throw new MalformedMessageException(title + " was removed from Kafka's protocol");
        };
    }

    private static ApiKey[] byId() {
        var keys = new ApiKey[1008];
        for (var key : values()) {
            keys[key.id] = key;
        }
        return keys;
    }
}
