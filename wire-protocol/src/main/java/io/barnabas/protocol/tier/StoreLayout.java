package io.barnabas.protocol.tier;

import java.util.HexFormat;
import java.util.Optional;

import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.Uuid;

/**
 * The keys of one cluster in an object store.
 *
 * @param name the cluster id and a random suffix
 */
public record StoreLayout(String name) {
    /** The folder of the backups of all clusters. */
    public static final String BACKUPS = "backups/";

    private static final String CLUSTERS = "clusters/";

    /** The cluster that a key or a folder belongs to; empty for a folder with the objects of several. */
    public static Optional<StoreLayout> owning(String key) {
        var names = key.split("/", 3);
        return names.length == 3 && (key.startsWith(CLUSTERS) || key.startsWith(BACKUPS))
                ? Optional.of(new StoreLayout(names[1]))
                : Optional.empty();
    }

    public static StoreLayout random(String clusterId, Uuid random) {
        // A cluster id may be any text.
        var plain = clusterId.replaceAll("[^A-Za-z0-9_-]", "_");
        return new StoreLayout(plain.substring(0, Math.min(64, plain.length())) + "." + suffix(random));
    }

    public static String suffix(Uuid random) {
        return HexFormat.of().toHexDigits(random.leastSignificantBits());
    }

    /** Has everything but the backups. */
    public String folder() {
        return CLUSTERS + name + "/";
    }

    /** The object by which a broker knows that it has the cluster's store. */
    public String mark() {
        return folder() + "mark";
    }

    public String probe(int brokerId) {
        return folder() + "probes/" + brokerId;
    }

    public String topics() {
        return folder() + "topics/";
    }

    /** A new folder for the uploads of a partition. A partition that is tiered again gets another one. */
    public String partition(PartitionId id, Uuid random) {
        return topics() + id.topicId() + "/" + id.partition() + "." + suffix(random) + "/";
    }

    /** Whether a folder is that of one partition of this cluster. */
    public boolean isPartition(String folder) {
        return folder.startsWith(topics())
                && folder.substring(topics().length()).matches("[\\w-]+/\\d+\\.[0-9a-f]+/");
    }

    /** Has the lists of folders that are emptied after a delay. */
    public String retired() {
        return folder() + "retired/";
    }

    /** Has a note of each broker, which says how long it wants backups and uploads kept. */
    public String retention() {
        return folder() + "retention/";
    }

    /** Has a note for each upload that was found damaged, and could not be mended. */
    public String damaged() {
        return folder() + "damaged/";
    }

    public String backups() {
        return BACKUPS + name + "/";
    }
}
