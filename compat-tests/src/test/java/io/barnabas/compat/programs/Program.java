package io.barnabas.compat.programs;

/** The command line programs of Apache Kafka, by the names of their scripts. */
public enum Program {
    TOPICS("kafka-topics", "org.apache.kafka.tools.TopicCommand"),
    CONSOLE_PRODUCER("kafka-console-producer", "org.apache.kafka.tools.ConsoleProducer"),
    CONSOLE_CONSUMER("kafka-console-consumer", "org.apache.kafka.tools.consumer.ConsoleConsumer"),
    CONSUMER_GROUPS("kafka-consumer-groups", "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand"),
    CONFIGS("kafka-configs", "org.apache.kafka.tools.ConfigCommand"),
    GROUPS("kafka-groups", "org.apache.kafka.tools.GroupsCommand"),
    CONSOLE_SHARE_CONSUMER("kafka-console-share-consumer", "org.apache.kafka.tools.consumer.ConsoleShareConsumer"),
    SHARE_GROUPS("kafka-share-groups", "org.apache.kafka.tools.consumer.group.ShareGroupCommand"),
    STREAMS_GROUPS("kafka-streams-groups", "org.apache.kafka.tools.streams.StreamsGroupCommand"),
    CLIENT_METRICS("kafka-client-metrics", "org.apache.kafka.tools.ClientMetricsCommand"),
    GET_OFFSETS("kafka-get-offsets", "org.apache.kafka.tools.GetOffsetShell"),
    LOG_DIRS("kafka-log-dirs", "org.apache.kafka.tools.LogDirsCommand"),
    REASSIGN_PARTITIONS("kafka-reassign-partitions", "org.apache.kafka.tools.reassign.ReassignPartitionsCommand"),
    DELETE_RECORDS("kafka-delete-records", "org.apache.kafka.tools.DeleteRecordsCommand"),
    PRODUCER_PERF_TEST("kafka-producer-perf-test", "org.apache.kafka.tools.ProducerPerformance"),
    CONSUMER_PERF_TEST("kafka-consumer-perf-test", "org.apache.kafka.tools.ConsumerPerformance"),
    BROKER_API_VERSIONS("kafka-broker-api-versions", "org.apache.kafka.tools.BrokerApiVersionsCommand"),
    ACLS("kafka-acls", "org.apache.kafka.tools.AclCommand"),
    FEATURES("kafka-features", "org.apache.kafka.tools.FeatureCommand"),
    LEADER_ELECTION("kafka-leader-election", "org.apache.kafka.tools.LeaderElectionCommand"),
    METADATA_QUORUM("kafka-metadata-quorum", "org.apache.kafka.tools.MetadataQuorumCommand"),
    TRANSACTIONS("kafka-transactions", "org.apache.kafka.tools.TransactionsCommand"),
    CLUSTER("kafka-cluster", "org.apache.kafka.tools.ClusterTool"),
    REPLICA_VERIFICATION("kafka-replica-verification", "org.apache.kafka.tools.ReplicaVerificationTool"),
    DUMP_LOG("kafka-dump-log", "org.apache.kafka.tools.DumpLogSegments");

    private final String script;
    private final String mainClass;

    Program(String script, String mainClass) {
        this.script = script;
        this.mainClass = mainClass;
    }

    String script() {
        return script;
    }

    String mainClass() {
        return mainClass;
    }
}
