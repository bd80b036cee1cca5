package io.barnabas.compat.age;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Measures each log daily, at its largest replica, and the folders of the store. */
final class DiskMeter implements Activity {
    /** All in a log directory that is not a log. */
    static final String OTHER_FILES = "other files";

    private final AgingCluster cluster;
    private final Optional<Path> store;
    private final Path samples;

    DiskMeter(AgingCluster cluster, Optional<Path> store, Path samples) {
        this.cluster = cluster;
        this.store = store;
        this.samples = samples;
    }

    @Override
    public void live(int day) throws IOException {
        var sizes = new TreeMap<String, FolderSize>();
        for (var node : cluster.nodes().nodes()) {
            var ofNode = new HashMap<String, FolderSize>();
            for (var entry : FolderSize.entriesOf(node.dataDir())) {
                ofNode.merge(subjectOf(entry), FolderSize.of(entry), FolderSize::plus);
            }
            ofNode.forEach((subject, size) -> sizes.merge(subject, size, FolderSize::max));
        }
        if (store.isPresent()) {
            for (var folder : List.of("clusters", "backups")) {
                sizes.put("the store's " + folder, FolderSize.of(store.get().resolve(folder)));
            }
        }
        var measured = new TreeMap<Figure, Long>();
        sizes.forEach((subject, size) -> {
            measured.put(new Figure(subject, Figure.Unit.BYTES), size.bytes());
            measured.put(new Figure(subject, Figure.Unit.FILES), size.files());
        });
        Samples.append(samples, day, measured);
    }

    private static String subjectOf(Path entry) {
        var name = entry.getFileName().toString();
        if (name.startsWith(PassingNames.PREFIX)) {
            return "passing topics";
        }
        // The products number the first differently. In the second, random topic ids choose the partitions.
        return Stream.of("__cluster_metadata", "__share_group_state")
                .filter(name::startsWith)
                .findFirst()
                .orElse(name.matches(".*-\\d+") && Files.isDirectory(entry) ? name : OTHER_FILES);
    }
}
