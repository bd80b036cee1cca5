package io.barnabas.broker.tool.cluster;

import java.io.IOException;
import java.util.List;

/**
 * A command below {@code barnabas cluster}.
 *
 * @param withValue its options that take a value, apart from those that name the cluster
 * @param flags its other options
 */
record ClusterAction(String name, List<String> withValue, List<String> flags, Work work) {
    /** What the command does. */
    @FunctionalInterface
    interface Work {
        /** Returns the exit code. */
        int run(ClusterCall call) throws IOException, InterruptedException;
    }
}
