package io.barnabas.broker.backup;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;

import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.metadata.image.TopicImage;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.Uuid;

/** Has the leaders upload their logs for a backup. */
record BackupUploads(BackupContext context, ClusterCalls calls) {
    /**
     * @param image has the pointers after the uploads
     * @param complete the topics whose pointers have all that was committed before the uploads
     * @param problems why others have not, unless their configs say so
     */
    record UploadRound(MetadataImage image, Set<Uuid> complete, List<String> problems) {}

    /** The leaders come from the newest metadata, so each has all that was committed before. */
    CompletableFuture<UploadRound> of(BiPredicate<MetadataImage, TopicImage> isWanted) {
        long electedMs = context.steadyMs() + ClusterCalls.PATIENCE_MS;
        return calls.retrying(2 * ClusterCalls.PATIENCE_MS, () -> calls.newestImage()
                .thenCompose(image -> upload(
                        image,
                        SavedTopics.tiered(image)
                                .filter(topic -> isWanted.test(image, topic))
                                .toList(),
                        context.steadyMs() < electedMs)));
    }

    private CompletableFuture<UploadRound> upload(MetadataImage image, List<TopicImage> topics, boolean awaitsLeaders) {
        var complete = new HashSet<Uuid>();
        var partitions = new ArrayList<PartitionId>();
        var leaderless = new ArrayList<String>();
        for (var topic : topics) {
            complete.add(topic.id());
            for (var partition : topic.partitions()) {
                if (awaitsLeaders || partition.leader() != PartitionImage.NO_LEADER) {
                    partitions.add(new PartitionId(topic.id(), partition.partition()));
                } else {
                    complete.remove(topic.id());
                    leaderless.add(topic.name() + "-" + partition.partition());
                }
            }
        }
        return calls.leaders(BackupStep.UPLOAD, image, partitions.stream()).thenCompose(responses -> {
            var problems = new ArrayList<String>();
            if (!leaderless.isEmpty()) {
                problems.add("There is no leader of " + BackupPhrases.names(leaderless) + ".");
            }
            for (var response : responses) {
                response.topicsBehind().forEach(complete::remove);
                problems.addAll(response.problems());
            }
            return calls.newestImage().thenApply(after -> new UploadRound(after, complete, problems));
        });
    }
}
