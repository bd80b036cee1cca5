package io.barnabas.broker.history;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;

import io.barnabas.broker.controlplane.quorum.MetadataFolders;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.ClusterPlan;
import io.barnabas.broker.testing.TestCluster;
import io.barnabas.storage.checkpoint.MetadataPosition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.barnabas.storage.testing.Wait.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Two of three voters lose their volumes. The third keeps the metadata, and gives it to them (docs/guides/recover.md). */
@Tag("long")
@Timeout(300)
@Tag("suite-cluster")
class LostVotersIT {
    private static final int SURVIVOR = 3;

    private final CapturedLog log = CapturedLog.of("io.barnabas");
    private final TestCluster nodes;
    private final NodeVolumes volumes;
    private final OnePartitionTopics topics;

    LostVotersIT(@TempDir Path home) throws Exception {
        var plan = new ClusterPlan(home).combined(1, 2, SURVIVOR).set("controller.quorum.fetch.timeout.ms", "1000");
        nodes = new TestCluster(plan).withKafkaDefaults().onFatal(id -> {});
        volumes = new NodeVolumes(nodes);
        topics = new OnePartitionTopics(nodes);
    }

    @AfterEach
    void stop() {
        nodes.close();
        log.close();
    }

    private void writeToSurvivor() throws Exception {
        topics.create("orders", SURVIVOR);
        topics.write(SURVIVOR, "orders", "kept");
    }

    /** The steps of the manual. Node 2 runs, or starts afterwards. */
    private void letEmptyVoterElectSurvivor() throws Exception {
        Files.delete(new MetadataFolders(nodes.directory(1)).ours().resolve("catching-up"));
    }

    @Test
    void emptyVotersStartNoNewClusterBesideTheSurvivor() throws Exception {
        nodes.start(1, 2, SURVIVOR);
        writeToSurvivor();
        nodes.stop(SURVIVOR, 1, 2);
        volumes.empty(1);
        volumes.empty(2);
        nodes.launch(SURVIVOR, 1);
        await("the empty voter", () -> !log.lines("does not vote for").isEmpty());
        nodes.launch(2);

        await("the refusal", () -> !log.lines("They do not start a new cluster").isEmpty());
        assertTrue(nodes.isStarting(1) && nodes.isStarting(2));
        letEmptyVoterElectSurvivor();
        assertEquals(List.of("kept"), topics.read(1, "orders", 1));
        assertEquals(List.of("kept"), topics.read(2, "orders", 1));
    }

    /** Empty voters of such a quorum fetch the survivor's metadata like brokers, but their logs stay empty. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void emptyVotersOfADynamicQuorumElectOnlyTheSurvivor(boolean withInitialControllers) throws Exception {
        for (int id = 1; id <= SURVIVOR; id++) {
            volumes.emptyForDynamicQuorum(id, true);
        }
        nodes.start(1, 2, SURVIVOR);
        writeToSurvivor();
        nodes.stop(SURVIVOR, 1, 2);
        volumes.emptyForDynamicQuorum(1, withInitialControllers);
        volumes.emptyForDynamicQuorum(2, withInitialControllers);
        int refusals = log.lines("does not vote for").size();
        int elections = log.lines("is the active controller").size();
        nodes.launch(SURVIVOR, 1, 2);

        await("both empty voters", () -> log.lines("does not vote for").size() >= refusals + 2);
        if (withInitialControllers) {
            await(
                    "an attempt of an empty voter",
                    () -> !log.lines("does not stand for election").isEmpty()
                            || log.lines("is the active controller").size() > elections);
        }
        assertEquals(elections, log.lines("is the active controller").size());
        letEmptyVoterElectSurvivor();
        assertEquals(List.of("kept"), topics.read(1, "orders", 1));
        assertEquals(List.of("kept"), topics.read(2, "orders", 1));
    }

    @Test
    void theBackupOfOneControllerRestoresTheMetadataOfAll(@TempDir Path backup) throws Exception {
        nodes.start(1, 2, SURVIVOR);
        topics.create("orders", 1, 2, SURVIVOR);
        topics.write(1, "orders", "before");
        nodes.stop(1);
        NodeVolumes.copy(new MetadataFolders(nodes.directory(1)).ours(), backup);
        nodes.start(1);
        topics.write(1, "orders", "after");
        nodes.stop(1, 2, SURVIVOR);

        var lost = new TreeSet<String>();
        for (int id = 1; id <= SURVIVOR; id++) {
            NodeVolumes.copy(backup, new MetadataFolders(nodes.directory(id)).ours());
            lost.add(Files.readAllLines(nodes.directory(id).resolve(MetadataPosition.FILE))
                    .get(1));
        }
        nodes.plan().set(HistoryCheck.ABANDON, String.join(",", lost));
        nodes.start(1, 2, SURVIVOR);

        topics.write(2, "orders", "restored");
        assertEquals(List.of("before", "after", "restored"), topics.read(2, "orders", 3));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aQuorumWithAnotherHistoryDoesNotOverwriteTheSurvivor(boolean isFromBackup) throws Exception {
        if (isFromBackup) {
            nodes.start(1, 2, SURVIVOR);
            nodes.stop(1, 2, SURVIVOR);
        }
        volumes.save(1, "old");
        volumes.save(2, "old");
        nodes.start(1, 2, SURVIVOR);
        writeToSurvivor();
        nodes.stop(SURVIVOR, 1, 2);
        volumes.restore(1, "old");
        volumes.restore(2, "old");
        nodes.start(1, 2);
        nodes.launch(SURVIVOR);

        await("the refusal", () -> !log.lines("\"A voter is locked out\" in docs/guides/recover.md")
                .isEmpty());
        for (int i = 0; i < 30; i++) {
            topics.create("other" + i, 1);
        }
        assertTrue(nodes.isStarting(SURVIVOR));

        nodes.stop(1, 2);
        volumes.empty(1);
        volumes.empty(2);
        nodes.launch(1);
        await("the empty voter", () -> !log.lines("does not vote for").isEmpty());
        letEmptyVoterElectSurvivor();
        nodes.node(1);
        nodes.start(2);
        assertEquals(List.of("kept"), topics.read(2, "orders", 1));
    }
}
