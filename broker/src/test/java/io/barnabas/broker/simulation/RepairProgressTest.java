package io.barnabas.broker.simulation;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.barnabas.broker.simulation.checkers.UnexpectedFailures;
import io.barnabas.broker.simulation.clients.Target;
import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.broker.simulation.machines.StoreFaults;
import io.barnabas.harness.SeedRange;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.CreateTopicsRequest;
import io.barnabas.protocol.message.CreateTopicsResponse;
import io.barnabas.protocol.message.IncrementalAlterConfigsRequest;
import io.barnabas.protocol.message.IncrementalAlterConfigsResponse;
import io.barnabas.protocol.message.ProduceResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Broker 3 dies, and something is in the way of its repair. Each partition has one other replica. */
@Tag("slow")
class RepairProgressTest {
    private static final int PARTITIONS = 3;
    private static final int RECORD_BYTES = 1_000;
    private static final Map<String, String> TIERED = Map.of("remote.storage.enable", "true");

    private final UnexpectedFailures failures = new UnexpectedFailures(true);
    private final SimulatedTime time = new SimulatedTime(new EventQueue(SeedRange.single(1)), failures);
    private final TieringRun run = new TieringRun(
            time,
            3,
            Map.of(
                    "auto.balance.interval.ms",
                    "500",
                    "auto.balance.absent.ms",
                    "4000",
                    "auto.balance.stable.ms",
                    "2000",
                    "auto.balance.max.moves",
                    "2",
                    "log.dir.min.free.bytes",
                    "0",
                    "replica.fetch.max.bytes",
                    "100"));

    @AfterEach
    void close() {
        failures.close();
    }

    @Test
    void uploadedSegmentsCountAsFreeSpace() {
        create("filling", 2, 30, TIERED);
        create("plain", 1, 1, Map.of());
        awaitUploads("filling", 30);
        run.cluster.machine(2).diskSpace(5 * RECORD_BYTES, 100 * RECORD_BYTES);
        loseBroker();
        time.poll("all is repaired", () -> unrepaired("plain") + unrepaired("filling") == 0);
    }

    @Test
    void onlyReplicasThatNeedTheStoreWaitForIt() {
        create("offloaded", 1, 3, Map.of("remote.storage.enable", "true", "local.retention.bytes", "1"));
        create("plain", 1, 5, Map.of());
        create("whole", 1, 5, TIERED);
        awaitUploads("whole", 5);
        time.poll("segments have left the disk", () -> run.cluster.machine(1).node().partitions().stream()
                .filter(each -> each.id().topic().equals("offloaded"))
                .allMatch(each -> each.log().view().localStartOffset() > 0));
        run.store.faults().outage(StoreFaults.ALL_NODES, 1_000_000);
        loseBroker();
        time.poll("the plain topic is repaired", () -> unrepaired("plain") == 0);
        time.poll("the topic that is whole on its leader is repaired", () -> unrepaired("whole") == 0);
        assertEquals(PARTITIONS, unrepaired("offloaded"));
        run.store.faults().end();
        time.poll("the rest is repaired", () -> unrepaired("offloaded") == 0);
    }

    @Test
    void throttledMovesOfAnotherTopicKeepNoRepairWaiting() {
        create("crawling", 1, 20, Map.of("follower.replication.throttled.replicas", "*"));
        create("plain", 1, 21, Map.of());
        configure("2", "follower.replication.throttled.rate", "1");
        loseBroker();
        time.poll("the throttled moves have all places", () -> moving("crawling") == 2);
        time.poll("the plain topic is repaired", () -> unrepaired("plain") == 0);
        assertEquals(PARTITIONS, unrepaired("crawling"));
        assertEquals(2, moving("crawling"));
    }

    private void loseBroker() {
        run.cluster.machine(3).crash(Crash.KILL);
        time.poll(
                "broker 3 is fenced", () -> !run.cluster.newestImage().cluster().isActive(3));
        configure("", "auto.balance.enable", "true");
    }

    private void configure(String broker, String key, String value) {
        var resource = new IncrementalAlterConfigsRequest.AlterConfigsResource()
                .resourceType(ResourceType.BROKER.id())
                .resourceName(broker)
                .configs(List.of(new IncrementalAlterConfigsRequest.AlterableConfig()
                        .name(key)
                        .value(value)));
        run.admin.<IncrementalAlterConfigsResponse>ask(
                () -> 2,
                () -> new IncrementalAlterConfigsRequest().resources(List.of(resource)),
                1,
                response -> response.responses().get(0).errorCode() == ErrorCode.NONE.code());
    }

    private void create(String name, int leader, int records, Map<String, String> configs) {
        var topic = new CreateTopicsRequest.CreatableTopic()
                .name(name)
                .numPartitions(-1)
                .replicationFactor((short) -1);
        var all = new TreeMap<>(configs);
        all.put("internal.segment.bytes", Integer.toString(2 * RECORD_BYTES));
        all.forEach((key, value) -> topic.configs()
                .add(new CreateTopicsRequest.CreatableTopicConfig().name(key).value(value)));
        for (int index = 0; index < PARTITIONS; index++) {
            topic.assignments()
                    .add(new CreateTopicsRequest.CreatableReplicaAssignment()
                            .partitionIndex(index)
                            .brokerIds(List.of(leader, 3)));
        }
        time.poll("all nodes serve clients", () -> run.cluster.machines().stream()
                .allMatch(each -> each.node().isServing()));
        run.admin.<CreateTopicsResponse>ask(
                () -> leader,
                () -> new CreateTopicsRequest().timeoutMs(30_000).topics(List.of(topic)),
                7,
                response -> run.cluster.has(name));
        for (int i = 0; i < PARTITIONS * records; i++) {
            var target = new Target(name, run.cluster.topicId(name), i % PARTITIONS, null);
            run.admin.<ProduceResponse>ask(
                    () -> leader,
                    () -> target.produce(
                            run.events.nowMs(), (short) -1, -1, (short) -1, -1, List.of("x".repeat(RECORD_BYTES))),
                    Target.PRODUCE_VERSION,
                    response -> response.responses()
                                    .get(0)
                                    .partitionResponses()
                                    .get(0)
                                    .errorCode()
                            == ErrorCode.NONE.code());
        }
    }

    private void awaitUploads(String topic, int records) {
        time.poll("all is uploaded", () -> partitions(topic).stream()
                .allMatch(each -> run.cluster
                                .newestImage()
                                .tiers()
                                .pointer(run.cluster.topicId(topic), each.partition())
                                .endOffset()
                        >= records));
    }

    private List<PartitionImage> partitions(String topic) {
        return run.cluster.newestImage().topics().byName(topic).partitions();
    }

    private long unrepaired(String topic) {
        return partitions(topic).stream()
                .filter(each -> each.replicas().contains(3))
                .count();
    }

    private long moving(String topic) {
        return partitions(topic).stream().filter(PartitionImage::isReassigning).count();
    }
}
