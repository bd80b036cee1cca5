package io.barnabas.metadata.image;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.BackupRecord;
import io.barnabas.protocol.metadata.ObjectStoreRecord;
import io.barnabas.protocol.metadata.ProducerIdFloorRecord;
import io.barnabas.protocol.metadata.RestoredTopicRecord;
import io.barnabas.protocol.metadata.RetiredFolderRecord;
import io.barnabas.protocol.metadata.TierPointerRecord;
import io.barnabas.protocol.tier.StoreLayout;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.protocol.wire.ApiMessage;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * What the cluster has in its object store. Immutable.
 *
 * @param storeName empty until a broker has created the cluster's folder
 * @param pointers by topic id and partition
 * @param retired folders that no pointer names any more, and that are not yet noted in the store
 * @param newestBackup empty if the cluster has made none in this store
 * @param restored the topics that came from a backup, by their ids
 * @param firstProducerId restored batches may have any lower producer id
 */
public record TiersImage(
        String storeName,
        String storeUrl,
        TreePMap<Uuid, TreePMap<Integer, TierPointer>> pointers,
        int pointerCount,
        TreePSet<String> retired,
        Optional<NewestBackup> newestBackup,
        TreePMap<Uuid, RestoredTopic> restored,
        long firstProducerId) {
    public static final String ENABLE_KEY = "remote.storage.enable";

    static final TiersImage EMPTY =
            new TiersImage("", "", TreePMap.empty(), 0, TreePSet.empty(), Optional.empty(), TreePMap.empty(), 0);
    /** With its two or three names. */
    private static final int POINTER_BYTES = 5 * HeapWeight.ENTRY_BYTES;

    /** Whether a topic has tiering turned on, and the cluster can use it. */
    public static boolean isTiered(MetadataImage image, String topic) {
        return isOn(image.configs().of(ResourceType.TOPIC, topic).get(ENABLE_KEY))
                && BarnabasVersion.TIERED_STORAGE.isEnabled(image);
    }

    static boolean isOn(String value) {
        return value != null && Boolean.parseBoolean(value.trim());
    }

    static boolean holds(ApiMessage record) {
        return record instanceof TierPointerRecord
                || record instanceof ObjectStoreRecord
                || record instanceof RetiredFolderRecord
                || record instanceof BackupRecord
                || record instanceof RestoredTopicRecord
                || record instanceof ProducerIdFloorRecord;
    }

    public Optional<StoreLayout> layout() {
        return storeName.isEmpty() ? Optional.empty() : Optional.of(new StoreLayout(storeName));
    }

    /** {@link TierPointer#NONE} if the partition has none. */
    public TierPointer pointer(Uuid topicId, int partition) {
        return of(topicId).getOrDefault(partition, TierPointer.NONE);
    }

    public boolean isRetired(String folder) {
        return retired.contains(folder);
    }

    public int retiredCount() {
        return retired.size();
    }

    /** Null unless the topic came from a backup. */
    public RestoredTopic origin(Uuid topicId) {
        return restored.get(topicId);
    }

    /** The pointers of a topic, by partition. */
    public TreePMap<Integer, TierPointer> of(Uuid topicId) {
        return pointers.getOrDefault(topicId, TreePMap.empty());
    }

    public Stream<Map.Entry<PartitionId, TierPointer>> all() {
        return pointers.entrySet().stream().flatMap(topic -> topic.getValue().entrySet().stream()
                .map(each -> Map.entry(new PartitionId(topic.getKey(), each.getKey()), each.getValue())));
    }

    /** Precondition: it {@link #holds} the record. */
    TiersImage with(ApiMessage record) {
        if (record instanceof TierPointerRecord pointer) {
            var before = of(pointer.topicId());
            var after = before.plus(pointer.partitionId(), TierPointer.of(pointer));
            int count = pointerCount + after.size() - before.size();
            return new TiersImage(
                    storeName,
                    storeUrl,
                    pointers.plus(pointer.topicId(), after),
                    count,
                    retired,
                    newestBackup,
                    restored,
                    firstProducerId);
        } else if (record instanceof RetiredFolderRecord folder) {
            var next = folder.removed() ? retired.minus(folder.folder()) : retired.plus(folder.folder());
            return new TiersImage(
                    storeName, storeUrl, pointers, pointerCount, next, newestBackup, restored, firstProducerId);
        } else if (record instanceof BackupRecord backup) {
            var newest = Optional.of(NewestBackup.of(backup));
            return new TiersImage(
                    storeName, storeUrl, pointers, pointerCount, retired, newest, restored, firstProducerId);
        } else if (record instanceof ProducerIdFloorRecord floor) {
            return new TiersImage(
                    storeName,
                    storeUrl,
                    pointers,
                    pointerCount,
                    retired,
                    newestBackup,
                    restored,
                    floor.firstProducerId());
        } else if (record instanceof RestoredTopicRecord topic) {
            return withRestored(restored.plus(topic.topicId(), RestoredTopic.of(topic)));
        }
        var store = (ObjectStoreRecord) record;
        return new TiersImage(
                store.name(),
                store.url(),
                pointers,
                pointerCount,
                retired,
                Optional.empty(),
                restored,
                firstProducerId);
    }

    private TiersImage withRestored(TreePMap<Uuid, RestoredTopic> next) {
        return new TiersImage(
                storeName, storeUrl, pointers, pointerCount, retired, newestBackup, next, firstProducerId);
    }

    TiersImage withoutTopic(Uuid topicId) {
        var next = of(topicId).isEmpty() ? this : retire(topicId);
        return restored.containsKey(topicId) ? next.withRestored(restored.minus(topicId)) : next;
    }

    /** The topic was deleted, or is no longer tiered. */
    TiersImage retire(Uuid topicId) {
        var gone = of(topicId).values();
        var folders = gone.stream().map(TierPointer::folder).toList();
        return new TiersImage(
                storeName,
                storeUrl,
                pointers.minus(topicId),
                pointerCount - gone.size(),
                retired.plusAll(folders),
                newestBackup,
                restored,
                firstProducerId);
    }

    long heapBytes() {
        return (long) POINTER_BYTES * (pointerCount + retired.size() + restored.size());
    }

    Stream<ApiMessage> records() {
        return Stream.<Stream<? extends ApiMessage>>of(
                        layout().stream()
                                .map(known ->
                                        new ObjectStoreRecord().name(storeName).url(storeUrl)),
                        all().map(each -> each.getValue().toRecord(each.getKey())),
                        retired.stream().map(folder -> new RetiredFolderRecord().folder(folder)),
                        newestBackup.stream().map(NewestBackup::toRecord),
                        Stream.of(new ProducerIdFloorRecord().firstProducerId(firstProducerId))
                                .filter(floor -> firstProducerId > 0),
                        restored.entrySet().stream().map(each -> each.getValue().toRecord(each.getKey())))
                .flatMap(part -> part);
    }
}
