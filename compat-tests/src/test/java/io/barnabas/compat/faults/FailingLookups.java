package io.barnabas.compat.faults;

import java.nio.file.Files;

/** A node is killed, and the name server with it. The others must go on with the addresses that they know. */
final class FailingLookups implements Fault {
    @Override
    public boolean suits(Target target) {
        return target == Target.LEADER || target == Target.CONTROLLER;
    }

    @Override
    public void cause(Scene scene) throws Exception {
        for (var bystander : scene.bystanders()) {
            Files.delete(bystander.hosts().file());
        }
        // The JVMs must forget what they have cached.
        scene.letItLast();
        scene.victims().get(0).kill();
        scene.awaitSteps();
        for (var bystander : scene.bystanders()) {
            bystander.hosts().write(scene.nodes().all());
        }
        scene.startVictims(Node.PORT);
    }

    @Override
    public String toString() {
        return "failing lookups";
    }
}
