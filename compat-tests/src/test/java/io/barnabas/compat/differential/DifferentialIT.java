package io.barnabas.compat.differential;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.barnabas.compat.cluster.KafkaAnswers;
import io.barnabas.compat.cluster.SetUp;
import io.barnabas.harness.TestSize;
import org.apache.kafka.common.message.ApiMessageType;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Runs every scenario on Apache Kafka and on Barnabas. The responses must be equal in Kafka's JSON form. {@code
 * -Dscenario=REGEX} runs scenarios whose names contain a match. {@code -Dpeer=APACHE_KAFKA} compares Kafka with itself,
 * which shows whether a scenario depends on chance. {@link SetUpsIT} runs them in other set-ups.
 */
class DifferentialIT {
    private static final int SMALL_SAMPLE = 20;

    /** The APIs of transactions, and those that treat transactional records in a way of their own. */
    private static final List<ApiMessageType> TRANSACTIONAL = List.of(
            ApiMessageType.INIT_PRODUCER_ID,
            ApiMessageType.ADD_PARTITIONS_TO_TXN,
            ApiMessageType.ADD_OFFSETS_TO_TXN,
            ApiMessageType.TXN_OFFSET_COMMIT,
            ApiMessageType.END_TXN,
            ApiMessageType.WRITE_TXN_MARKERS,
            ApiMessageType.DESCRIBE_PRODUCERS,
            ApiMessageType.DESCRIBE_TRANSACTIONS,
            ApiMessageType.LIST_TRANSACTIONS,
            ApiMessageType.PRODUCE,
            ApiMessageType.FETCH,
            ApiMessageType.LIST_OFFSETS);

    /** What scenarios about transactions have compared, such as "EndTxn v5". */
    private static final Set<String> COMPARED = ConcurrentHashMap.newKeySet();

    @TempDir
    private static Path home;

    @TestFactory
    Stream<DynamicTest> sameAnswers() {
        boolean areChosen = !Comparisons.WANTED.pattern().isEmpty();
        boolean areFew = TestSize.isSmall() && !areChosen;
        var comparisons = new Comparisons(KafkaAnswers.of(getClass()), home, SetUp.ONE_NODE)
                .of(areFew ? fewOnOneBroker() : withoutGroups(), (scenario, lines) -> {
                    if (scenario.name().startsWith("txn-")) {
                        lines.forEach(line -> COMPARED.add(line.split(":", 2)[0]));
                    }
                });
        return !areChosen && !areFew
                ? Stream.concat(
                        comparisons,
                        Stream.of(DynamicTest.dynamicTest(
                                "every version of the APIs of transactions was compared",
                                DifferentialIT::noVersionIsMissing)))
                : comparisons;
    }

    /** {@link GroupDifferentialIT} and {@link GroupTimersDifferentialIT} run the others, each in another JVM. */
    private static List<Scenario> withoutGroups() {
        var ofGroups = groupScenarios().stream().map(Scenario::name).toList();
        return scenarios().stream()
                .filter(scenario -> !ofGroups.contains(scenario.name()))
                .toList();
    }

    /** The recorded answers to these contain no producer ids, which depend on all earlier scenarios. */
    private static List<Scenario> fewOnOneBroker() {
        var basic = Stream.of(TopicScenarios.all(), FetchScenarios.all(), OffsetScenarios.all())
                .flatMap(List::stream)
                .filter(scenario -> scenario.settings().isEmpty());
        return TestSize.sample(basic.toList(), SMALL_SAMPLE);
    }

    private static void noVersionIsMissing() {
        var missing = new ArrayList<String>();
        for (var api : TRANSACTIONAL) {
            for (int version : Session.versions(api)) {
                missing.add(api.name + " v" + version);
            }
        }
        missing.removeAll(COMPARED);
        assertEquals(List.of(), missing);
    }

    @Test
    void scenarioNamesAreUnique() {
        Set<String> names = new HashSet<>();
        scenarios().forEach(scenario -> assertTrue(names.add(scenario.name()), scenario.name()));
        System.out.println(names.size() + " scenarios, of them about groups: "
                + groupScenarios().size());
        assertTrue(groupScenarios().size() >= 90, groupScenarios().size() + " scenarios about groups");
    }

    static List<Scenario> scenarios() {
        return Stream.of(
                        ClientScenarios.all(),
                        ClusterAdminScenarios.all(),
                        ControllerScenarios.all(),
                        UnusedFeatureScenarios.all(),
                        TopicScenarios.all(),
                        ProduceScenarios.all(),
                        FaultyBatchScenarios.all(),
                        FetchScenarios.all(),
                        FetchWaitScenarios.all(),
                        ShareFetchScenarios.all(),
                        OffsetScenarios.all(),
                        LogScenarios.all(),
                        TransactionLogScenarios.all(),
                        groupScenarios(),
                        TransactionScenarios.all(),
                        TransactionalWriteScenarios.all(),
                        TransactionalCommitScenarios.all(),
                        ShareStateScenarios.all(),
                        DeadLetterScenarios.all(),
                        ReassignmentScenarios.all(),
                        ZeroTopicIdScenarios.all(),
                        ListedDifferenceScenarios.all(),
                        ConfigScenarios.all(),
                        BrokerConfigScenarios.all(),
                        LogConfigScenarios.all())
                .flatMap(List::stream)
                .toList();
    }

    /**
     * The scenarios about the group coordinator: members, committed offsets, administration, and changes of the group
     * protocol.
     */
    static List<Scenario> groupScenarios() {
        return Stream.of(
                        GroupScenarios.all(),
                        ClassicMemberScenarios.all(),
                        StaticMemberScenarios.all(),
                        CommitScenarios.all(),
                        GroupAdminScenarios.all(),
                        ConsumerGroupScenarios.all(),
                        ConsumerMemberScenarios.all(),
                        ConsumerOptionScenarios.all(),
                        MigrationScenarios.all(),
                        MixedGroupScenarios.all(),
                        StreamsGroupScenarios.all(),
                        StreamsTopologyScenarios.all(),
                        GroupSettingScenarios.all(),
                        ShareMemberScenarios.all(),
                        ConsumerOptionScenarios.onBrokersWithARack())
                .flatMap(List::stream)
                .toList();
    }
}
