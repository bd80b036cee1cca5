package io.barnabas.compat.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The operator's steps for one topic. */
record CopiedTopic(TwoClusters clusters, String name) {
    /** Begins the copy, and waits until it has caught up. */
    void copy() {
        start("");
        clusters.awaitCopy(name);
    }

    /** Returns all that the command has printed. */
    String start(String options) {
        return run("mirror start --yes --topics " + name + " " + options);
    }

    /** Waits until the new copy has caught up, and returns all that the command has printed. */
    String recopy(String options) {
        var printed = run("mirror recopy " + name + " --yes " + options);
        clusters.awaitCopy(name);
        return printed;
    }

    void verify() {
        run("mirror verify --full --topics " + name);
    }

    /** Returns all that the command has printed. */
    String cutOver() {
        return run("mirror cut-over --quiet-time 2 --yes --writers-stopped --topics " + name);
    }

    private String run(String line) {
        var outcome = clusters.succeed(line);
        return outcome.out() + outcome.err();
    }

    void awaitStatus(String words) {
        var line = "mirror status --topics " + name;
        try {
            Side.await(
                    "the status says: " + words, () -> clusters.run(line).out().contains(words));
        } catch (AssertionError e) {
            throw new AssertionError(clusters.run(line).toString(), e);
        }
    }

    /** Waits until the topic has stopped. The status must give this reason, and a cut-over must refuse for it. */
    void awaitStop(String reason) {
        awaitStatus(name + " has stopped, and keeps its records");
        var status = clusters.run("mirror status --topics " + name);
        assertEquals(2, status.status(), status::toString);
        assertTrue(status.out().contains(reason), status::toString);
        assertRefuses("mirror cut-over --quiet-time 2 --yes --writers-stopped --topics " + name, reason);
    }

    void assertRefuses(String line, String reason) {
        var outcome = clusters.run(line);
        assertEquals(1, outcome.status(), outcome::toString);
        assertTrue(outcome.err().contains(reason), outcome::toString);
    }
}
