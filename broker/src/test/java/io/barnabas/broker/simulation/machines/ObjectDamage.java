package io.barnabas.broker.simulation.machines;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;

import io.barnabas.protocol.tier.BackupName;
import io.barnabas.protocol.tier.DamagedRanges;
import io.barnabas.protocol.tier.TierCodec;
import io.barnabas.protocol.tier.UploadIndexData;
import io.barnabas.storage.remote.UploadName;

/** Loses and damages objects of the store, and remembers which offsets each of them had. */
public final class ObjectDamage {
    private final SimulatedCluster cluster;
    private final EventQueue events;
    private final NavigableMap<String, byte[]> objects;
    private final List<HitUpload> uploads = new ArrayList<>();
    private final Map<String, byte[]> originals = new HashMap<>();
    private final NavigableSet<String> backups = new TreeSet<>();

    private record HitUpload(String key, String topic, long firstOffset, long endOffset) {}

    public ObjectDamage(SimulatedCluster cluster) {
        this.cluster = cluster;
        events = cluster.events();
        objects = cluster.network().store().objects();
    }

    public void hitBackup() {
        anyKey(key -> BackupName.ofKey(key).isPresent()).ifPresent(key -> {
            backups.add(BackupName.ofKey(key).orElseThrow().name());
            hit(key);
        });
    }

    /** Hits the index or a part of an upload. */
    public void hitUpload(String topic) {
        var ofTopic = "/topics/" + cluster.topicId(topic) + "/";
        anyKey(key -> key.contains(ofTopic)
                        && objects.containsKey(folderOf(key) + UploadName.INDEX)
                        && uploads.stream().noneMatch(upload -> key.startsWith(folderOf(upload.key))))
                .ifPresent(key -> {
                    var line = lineOf(folderOf(key) + UploadName.INDEX);
                    uploads.add(new HitUpload(key, topic, line.firstOffset(), line.endOffset()));
                    events.log(
                            "store: damage to " + topic + " from " + line.firstOffset() + " below " + line.endOffset());
                    hit(key);
                });
    }

    private static String folderOf(String key) {
        return key.substring(0, key.lastIndexOf('/') + 1);
    }

    private UploadIndexData.UploadEntry lineOf(String indexKey) {
        try {
            var lines = TierCodec.decode(indexKey, objects.get(indexKey), UploadIndexData::read)
                    .lines();
            return lines.get(lines.size() - 1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Prefers the last key, because the next upload needs the newest index. */
    private Optional<String> anyKey(Predicate<String> fits) {
        var keys = objects.keySet().stream().filter(fits).toList();
        int first = events.chance(0.3) ? Math.max(0, keys.size() - 2) : 0;
        return keys.stream().skip(events.between(first, keys.size() - 1)).findFirst();
    }

    private void hit(String key) {
        originals.put(key, objects.get(key));
        var bytes = objects.remove(key).clone();
        if (bytes.length == 0 || events.chance(0.5)) {
            events.log("store: loses " + key);
            return;
        }
        int position = events.random().nextInt(bytes.length);
        bytes[position] ^= 1;
        objects.put(key, events.chance(0.7) ? bytes : Arrays.copyOf(bytes, position));
        events.log("store: damages byte " + position + " of " + key);
    }

    /** Takes the objects with some offsets from a copy of the bucket. */
    public void putBack(String topic, DamagedRanges named) {
        for (var upload : uploads) {
            if (upload.topic.equals(topic)
                    && !named.within(upload.firstOffset, upload.endOffset).isEmpty()) {
                events.log("store: gets back " + upload.key);
                objects.put(upload.key, originals.get(upload.key));
            }
        }
    }

    public boolean isAny() {
        return !uploads.isEmpty() || !backups.isEmpty();
    }

    public boolean hasHitBackup(String name) {
        return backups.contains(name);
    }

    public boolean hasHitBackupSince(String name) {
        return backups.ceiling(name) != null;
    }

    public boolean hasHit(String topic, long offset) {
        return uploads.stream()
                .anyMatch(upload ->
                        upload.topic.equals(topic) && upload.firstOffset <= offset && offset < upload.endOffset);
    }
}
