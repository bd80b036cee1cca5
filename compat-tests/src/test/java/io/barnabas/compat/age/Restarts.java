package io.barnabas.compat.age;

import java.io.IOException;

import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.storage.testing.Wait;
import org.apache.kafka.common.utils.Utils;

/**
 * Restarts nodes 2 and 3 in turns, each once in a quarter of a year. In the first quarter it also restarts the active
 * controller, until that is node 1: the controller's heap and metrics are then measured, and cause no step later.
 */
final class Restarts implements Activity {
    private static final int PERIOD_DAYS = 45;
    private static final int EARLY_PERIOD_DAYS = 15;
    private static final int FIRST_DAY = 10;

    private final AgingCluster cluster;

    Restarts(AgingCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void live(int day) throws Exception {
        if (day % PERIOD_DAYS == FIRST_DAY) {
            restart(cluster.nodes().node(2 + day / PERIOD_DAYS % 2));
        } else if (day % EARLY_PERIOD_DAYS == FIRST_DAY && cluster.time().quarterOf(day) == 1) {
            var controller = cluster.nodes()
                    .node(cluster.admin()
                            .describeMetadataQuorum()
                            .quorumInfo()
                            .get()
                            .leaderId());
            if (!controller.equals(cluster.survivor())) {
                restart(controller);
            }
        }
    }

    private void restart(ChildBroker node) throws IOException {
        Wait.until("all replicas are in sync", AgingCluster.PATIENCE, () -> cluster.nodes()
                .isInSync(cluster.admin()));
        node.stop();
        deleteStraysOfDeletedTopics(node);
        node.start();
    }

    /** Both products leave it to the operator to delete the log of a topic that was deleted while its node was down. */
    private static void deleteStraysOfDeletedTopics(ChildBroker node) throws IOException {
        for (var folder : FolderSize.entriesOf(node.dataDir())) {
            var name = folder.getFileName().toString();
            if (name.startsWith(PassingNames.PREFIX) && name.endsWith("-stray")) {
                Utils.delete(folder.toFile());
            }
        }
    }
}
