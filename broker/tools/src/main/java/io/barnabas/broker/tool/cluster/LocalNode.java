package io.barnabas.broker.tool.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Whether a configuration file is one that {@code barnabas cluster} has made. Scripts format such a node without naming
 * its controllers, because the files of earlier releases had {@code controller.quorum.voters}.
 */
public enum LocalNode {
    NONE,
    THE_ONLY_ONE,
    ONE_OF_SEVERAL;

    private static final String MARK = "made by \"barnabas cluster start\"";

    public static LocalNode of(Path file, int id) {
        var cluster = new LocalCluster(file.toAbsolutePath().getParent());
        try {
            if (!Files.isSameFile(file, cluster.file(id))
                    || !Files.readString(file).contains(MARK)) {
                return NONE;
            }
        } catch (IOException anotherFile) {
            return NONE;
        }
        // Controllers on other machines have no file here, and a second quorum must never be founded beside theirs.
        var controllers = cluster.settings(id).list("controller.quorum.bootstrap.servers");
        return cluster.highestId() == 1 && controllers.size() == 1 ? THE_ONLY_ONE : ONE_OF_SEVERAL;
    }
}
