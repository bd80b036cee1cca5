package io.barnabas.compat.releases;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

import io.barnabas.broker.tier.TieredTopics;
import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.metadata.image.PreviousRelease;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.barnabas.compat.cluster.Role.BOTH;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** Takes an upgraded cluster back to the newest release, and forward again. */
@Tag("suite-releases")
class ClusterWayBackIT extends RollingUpgradeFixture {
    private static final List<String> TRAFFIC_TOPICS = List.of("idempotent", "transactional");

    /** Each way has a kill, after which the other version recovers the node's files. */
    @Tag("long")
    @Test
    void backToTheNewestReleaseAndForwardAgain() throws Exception {
        run(Released.newest(), List.of(BOTH, BOTH, BOTH), () -> {
            traffic.slowDown(Duration.ofMillis(100));
            try (var topics = new TieredTopics(states.cluster().servers())) {
                for (var topic : TRAFFIC_TOPICS) {
                    topics.set(topic, "remote.storage.enable", "true", "local.retention.ms", "1", "segment.ms", "5000");
                }
                for (int id : controllersWithTheActiveOneLast()) {
                    upgrade(id);
                }
                var today = states.commands(Build.in(Build.SOURCES));
                today.succeed("cluster upgrade --yes");
                today.succeedWithText("doctor mute group-stopped");
                states.assertIntact(today);
                awaitOpenWayBack(today);

                changeAllWithAKill(release.build());
                changeAllWithAKill(Build.in(Build.SOURCES));
                awaitOpenWayBack(today);
                for (var topic : TRAFFIC_TOPICS) {
                    topics.await(topic, OffsetSpec.earliestLocal(), 1);
                    System.out.printf(
                            "%s-0 ends at offset %d, and has those below %d only in the store%n",
                            topic,
                            topics.offset(topic, OffsetSpec.latest()),
                            topics.offset(topic, OffsetSpec.earliestLocal()));
                }
                // Repaired damage would still be listed, so no file of the other version has raised a false alarm.
                var listed = today.run(
                        2, "damage list --bootstrap-server " + states.cluster().servers());
                assertEquals(
                        List.of(DamagedLogs.DAMAGED.topic(), DamagedLogs.REPAIRED),
                        listed.findValuesAsText("topic").stream().sorted().toList());
            }
        });
    }

    /** The exit code is no help, because the replicas of the interrupted balance are not in sync. */
    private void awaitOpenWayBack(BuildCommands today) throws InterruptedException {
        var line = "The way back to release " + PreviousRelease.NAME + " is open.";
        awaitHealth("the way back is open", () -> today.output("cluster status").contains(line));
    }

    /** The active controller is first, and is killed. */
    private void changeAllWithAKill(Build build) throws Exception {
        var ids = controllersWithTheActiveOneLast();
        Collections.reverse(ids);
        for (int id : ids) {
            node(id).install(build.distribution());
            restart(id, id == ids.get(0) ? ChildBroker::kill : ChildBroker::stop);
            states.assertIntact(states.commands(release.build()));
        }
    }
}
