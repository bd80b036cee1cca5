package io.barnabas.compat.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/** The content of a node's segments at one moment: those of all partitions, and those of the metadata log. */
final class Segments {
    private final Node node;
    private final Map<Path, byte[]> contents = new TreeMap<>();

    Segments(Node node) throws IOException {
        this.node = node;
        for (var dir : node.logDirs()) {
            read(dir);
        }
        if (contents.keySet().stream().noneMatch(Segments::isMetadata)) {
            throw new IOException("Found no metadata log on " + node);
        }
    }

    private static boolean isMetadata(Path file) {
        return file.toString().endsWith(".raft") || file.getParent().endsWith("__cluster_metadata-0");
    }

    private void read(Path dir) throws IOException {
        try (var entries = Files.newDirectoryStream(dir)) {
            for (var entry : entries) {
                if (entry.toString().endsWith(".log") || entry.toString().endsWith(".raft")) {
                    contents.put(entry, Files.readAllBytes(entry));
                } else if (Files.isDirectory(entry) && !entry.toString().endsWith("-delete")) {
                    read(entry);
                }
            }
        }
    }

    /** Throws an exception unless each segment still begins with the same bytes. */
    void checkKept() throws IOException {
        var damaged = new ArrayList<Path>();
        for (var segment : contents.entrySet()) {
            var file = segment.getKey();
            var before = segment.getValue();
            if (!Files.exists(file) || !startsWith(Files.readAllBytes(file), before)) {
                damaged.add(file.subpath(file.getNameCount() - 2, file.getNameCount()));
            }
        }
        if (!damaged.isEmpty()) {
            throw new IOException(History.shortened("Segments that " + node + " has deleted or overwritten", damaged)
                    .get(0));
        }
    }

    private static boolean startsWith(byte[] bytes, byte[] start) {
        return bytes.length >= start.length && Arrays.equals(bytes, 0, start.length, start, 0, start.length);
    }
}
