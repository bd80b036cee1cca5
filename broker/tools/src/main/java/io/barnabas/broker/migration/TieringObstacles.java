package io.barnabas.broker.migration;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.TiersImage;
import io.barnabas.metadata.image.TopicImage;
import io.barnabas.protocol.schema.SchemaTopic;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.storage.segment.SegmentNames;

/** Apache Kafka cannot read our object store, so it would lose what is only there. */
record TieringObstacles(MetadataImage image, StoppedNode node) {
    private static final String TURN_OFF =
            "`barnabas config set topic NAME remote.storage.enable=false remote.log.delete.on.disable=true`";

    /** With advice; empty if no topic is tiered. */
    List<String> all() throws IOException {
        var partlyRemote = partlyRemote();
        var whole = image.topics().all().stream()
                .map(TopicImage::name)
                .filter(name -> TiersImage.isTiered(image, name) && !partlyRemote.contains(name))
                // Each backup would tier it again, so the hand-back itself ends that.
                .filter(name -> !name.equals(SchemaTopic.NAME))
                .sorted()
                .toList();
        var found = new ArrayList<String>();
        if (!partlyRemote.isEmpty()) {
            found.add("These topics have records that are only in the object store, which Apache Kafka cannot read: "
                    + partlyRemote
                    + ". Start Barnabas, copy them to topics without tiering, and delete them. To give up"
                    + " those records instead, run " + TURN_OFF + ".");
        }
        if (!whole.isEmpty()) {
            found.add("These topics are tiered, but have all their records on the disks: " + whole
                    + ". Start Barnabas, and run " + TURN_OFF + " before local retention deletes any.");
        }
        return found;
    }

    private SortedSet<String> partlyRemote() throws IOException {
        var names = new TreeSet<String>();
        for (var folder : node.partitions()) {
            var topic = image.topics().byName(folder.partition().topic());
            var pointer = topic == null
                    ? TierPointer.NONE
                    : image.tiers().pointer(topic.id(), folder.partition().partition());
            if (pointer.hasRecords() && pointer.startOffset() < firstSegment(folder.path())) {
                names.add(topic.name());
            }
        }
        return names;
    }

    private static long firstSegment(Path folder) throws IOException {
        return StoppedNode.DISK.list(folder).stream()
                .flatMapToLong(name -> SegmentNames.baseOffset(name, SegmentNames.LOG).stream())
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
