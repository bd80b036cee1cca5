package io.barnabas.broker.controlplane.quorum;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.format.Release;

/**
 * The feature levels with which a new cluster begins. {@code kafka-storage.sh format} writes them to a file with one line
 * {@code name=level} for each, if they are not those of the latest release. Once the cluster has metadata, only that
 * counts.
 */
public final class InitialFeatures {
    private static final String FILE = "features";

    private InitialFeatures() {}

    /** Writes the file; it is on the disk when this returns. */
    public static void write(BrokerConfig config, Map<String, Short> levels) throws IOException {
        folders(config)
                .write(
                        FILE,
                        levels.entrySet().stream()
                                .map(feature -> feature.getKey() + "=" + feature.getValue())
                                .toList());
    }

    /** The levels by feature name. */
    public static Map<String, Short> read(BrokerConfig config) throws IOException {
        var lines = folders(config).read(FILE);
        if (lines.isEmpty()) {
            return Release.latest().levels();
        }
        var levels = new TreeMap<String, Short>();
        for (var line : lines.get()) {
            int equals = line.indexOf('=');
            levels.put(line.substring(0, equals), Short.valueOf(line.substring(equals + 1)));
        }
        return levels;
    }

    private static MetadataFolders folders(BrokerConfig config) {
        return new MetadataFolders(config.metadataLogDir());
    }
}
