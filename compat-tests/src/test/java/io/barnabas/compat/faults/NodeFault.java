package io.barnabas.compat.faults;

import java.io.IOException;

/** A fault of a node's process, network or disks, and how an operator repairs it. */
enum NodeFault implements Fault {
    KILL("SIGKILL") {
        @Override
        void strike(Node node, Target target) throws IOException {
            node.kill();
        }

        @Override
        void mend(Node node) throws IOException {
            node.start();
        }
    },

    PAUSE("SIGSTOP") {
        @Override
        void strike(Node node, Target target) throws IOException {
            node.pause();
        }

        @Override
        void mend(Node node) throws IOException {
            node.resume();
        }
    },

    /** The node and the other nodes cannot reach each other. Clients can reach all of them. */
    CUT("cut both ways") {
        @Override
        void strike(Node node, Target target) throws IOException {
            node.loseWhatIsSent(false);
            for (var other : node.others()) {
                other.loseWhatIsSentTo(node.ip());
            }
        }

        @Override
        void mend(Node node) throws IOException {
            node.loseNothing();
            for (var other : node.others()) {
                other.loseNothing();
            }
        }
    },

    /** The node receives messages of the others, but its own messages are lost. */
    MUTE("cut one way") {
        @Override
        void strike(Node node, Target target) throws IOException {
            node.loseWhatIsSent(true);
        }

        @Override
        void mend(Node node) throws IOException {
            node.loseNothing();
        }
    },

    FULL_DISK("full disk") {
        @Override
        void strike(Node node, Target target) throws IOException {
            for (var disk : node.disks()) {
                disk.fill();
            }
        }

        @Override
        void mend(Node node) throws IOException {
            for (var disk : node.disks()) {
                disk.free();
            }
        }
    },

    /** One of two disks fails. The node continues with the other one, unless the metadata was on the failed one. */
    FAILING_DISK("failing disk") {
        @Override
        void strike(Node node, Target target) throws IOException {
            node.disk(failing(target)).fail();
        }

        @Override
        void mend(Node node) throws IOException {
            node.stop();
            node.replaceDisks();
            node.start();
        }

        @Override
        public boolean suits(Target target) {
            return target != Target.TWO;
        }

        private static int failing(Target target) {
            return target == Target.CONTROLLER ? 0 : 1;
        }
    },

    RESTART("clean restart") {
        @Override
        void strike(Node node, Target target) throws IOException {
            node.terminate();
        }

        @Override
        void mend(Node node) throws IOException {
            node.awaitEnd();
            node.start();
        }
    };

    private final String title;

    NodeFault(String title) {
        this.title = title;
    }

    abstract void strike(Node node, Target target) throws IOException;

    abstract void mend(Node node) throws IOException;

    @Override
    public boolean suits(Target target) {
        return true;
    }

    @Override
    public void cause(Scene scene) throws Exception {
        for (var victim : scene.victims()) {
            strike(victim, scene.target());
        }
        scene.letItLast();
        for (var victim : scene.victims()) {
            mend(victim);
        }
    }

    @Override
    public String toString() {
        return title;
    }
}
