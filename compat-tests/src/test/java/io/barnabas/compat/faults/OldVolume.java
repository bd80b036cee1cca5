package io.barnabas.compat.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/**
 * A node is killed, and comes back at once with an earlier copy of its disks. It lacks acknowledged records and committed
 * metadata. One such node must catch up without help. Two of them are a majority with another history.
 */
final class OldVolume implements Fault {
    private static final String LATER_TOPIC = "after-the-backup";

    @Override
    public boolean suits(Target target) {
        return true;
    }

    @Override
    public void cause(Scene scene) throws Exception {
        for (var victim : scene.victims()) {
            backUp(victim);
        }
        outdateBackups(scene);
        swapWithBackups(scene.victims());
        if (scene.target() == Target.TWO) {
            runAnotherHistory(scene);
        }
        scene.startVictims(Node.PORT);
        scene.nodes().awaitInSync(Scene.RECOVERY);
        scene.nodes().delete(List.of(LATER_TOPIC));
        for (var victim : scene.victims()) {
            for (var disk : victim.disks()) {
                disk.deleteBackup();
            }
        }
    }

    /** The pause gives all files the state of one moment, as a snapshot of a volume does. */
    private static void backUp(Node node) throws IOException {
        node.pause();
        for (var disk : node.disks()) {
            disk.backUp();
        }
        node.resume();
    }

    private static void outdateBackups(Scene scene) throws Exception {
        scene.nodes()
                .create(
                        LATER_TOPIC,
                        1,
                        scene.nodes().all().stream().map(Node::id).toList());
        Nodes.await("the new topic", Scene.RECOVERY, () -> scene.nodes().all().stream()
                .filter(node -> node.logDirs().stream().noneMatch(dir -> Files.exists(dir.resolve(LATER_TOPIC + "-0"))))
                .findFirst()
                .map(node -> node + " does not have it"));
        scene.awaitSteps();
    }

    private static void swapWithBackups(List<Node> victims) throws IOException {
        for (var victim : victims) {
            victim.kill();
        }
        for (var victim : victims) {
            for (var disk : victim.disks()) {
                disk.swapWithBackup();
            }
        }
    }

    /**
     * Lets the two old nodes form a quorum and meet the third, which must keep all it has. Then gives them their newest
     * volumes back.
     *
     * <p>At first they cannot reach the third, because otherwise it could win the election, and there would be no other
     * history. They never reach the clients: two nodes that agree with each other cannot know that they are old, so they
     * could acknowledge records that the newest volumes do not have.
     */
    private static void runAnotherHistory(Scene scene) throws Exception {
        var third = scene.bystanders().get(0);
        var segments = new Segments(third);
        for (var victim : scene.victims()) {
            victim.loseWhatIsSentTo(Network.CLIENTS);
            victim.loseWhatIsSentTo(third.ip());
            third.loseWhatIsSentTo(victim.ip());
        }
        scene.startVictims(Node.PORT);
        third.loseNothing();
        for (var victim : scene.victims()) {
            victim.deliverTo(third.ip());
        }
        scene.letItLast();
        scene.letItLast();
        swapWithBackups(scene.victims());
        segments.checkKept();
        for (var victim : scene.victims()) {
            victim.loseNothing();
        }
        if (!third.isRunning()) {
            throw new IOException("The process of " + third + " has ended");
        }
    }

    @Override
    public String toString() {
        return "old volume";
    }
}
