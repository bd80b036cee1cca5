package io.barnabas.broker.controlplane.publisher;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Optional;

import io.barnabas.broker.replication.ReplicationThrottle;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MoveCause;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.store.LogStore;

/**
 * Throttles the moves that the controller has begun, and puts their new replicas into the log directories that it has
 * chosen. Called on the thread that applies metadata, before these replicas are created.
 */
public record PlannedMovesPublisher(
        int brokerId, LogStore logs, ReplicationThrottle leader, ReplicationThrottle follower) {
    public void apply(MetadataChange change) {
        var topics = change.after().topics();
        var all = change.after().moves().all();
        if (all.isEmpty() && !change.changesMoves()) {
            return;
        }
        var ofJob = new HashMap<TopicPartition, Long>();
        var automatic = new HashMap<TopicPartition, Long>();
        var arriving = new HashSet<TopicPartition>();
        for (var move : all) {
            if (move.isUnderWay(topics)
                    && !move.partitionIn(topics).addingReplicas().isEmpty()) {
                var name = move.nameIn(topics);
                (move.cause() == MoveCause.JOB ? ofJob : automatic).put(name, move.bytesPerSecond());
                if (move.partitionIn(topics).addingReplicas().contains(brokerId)) {
                    arriving.add(name);
                    if (!move.isUnderWay(change.before().topics())) {
                        prefer(name, move.directoryOn(brokerId));
                    }
                }
            }
        }
        leader.throttleMoves(ofJob, automatic);
        ofJob.keySet().retainAll(arriving);
        automatic.keySet().retainAll(arriving);
        follower.throttleMoves(ofJob, automatic);
    }

    private void prefer(TopicPartition name, Uuid id) {
        if (logs.log(name).isEmpty()) {
            logs.directories().stream()
                    .filter(directory -> directory.id().equals(Optional.of(id)))
                    .forEach(directory -> logs.prefer(name, directory));
        }
    }
}
