package io.barnabas.compat.mirror;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;

import io.barnabas.harness.migration.ObservedPermission;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeConsumerGroupsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizationException;

/** Asks a cluster with Kafka's admin client, as each user, what that user may do. It reads no ACL. */
record PermissionsOfUsers(List<String> users, List<String> topics, String consumerGroup) {
    Set<ObservedPermission> at(SecuredSide side) throws ExecutionException, InterruptedException {
        var found = new HashSet<ObservedPermission>();
        for (var user : users) {
            try (var admin = Admin.create(side.login(user))) {
                var cluster = admin.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true));
                found.addAll(told(user, "CLUSTER", "cluster", cluster.authorizedOperations()));
                var described = admin.describeTopics(
                                topics, new DescribeTopicsOptions().includeAuthorizedOperations(true))
                        .topicNameValues();
                for (var topic : topics) {
                    found.addAll(told(
                            user, "TOPIC", topic, described.get(topic).thenApply(one -> one.authorizedOperations())));
                }
                var group = admin.describeConsumerGroups(
                                List.of(consumerGroup),
                                new DescribeConsumerGroupsOptions().includeAuthorizedOperations(true))
                        .describedGroups()
                        .get(consumerGroup);
                found.addAll(told(user, "GROUP", consumerGroup, group.thenApply(one -> one.authorizedOperations())));
            }
        }
        return found;
    }

    private static List<ObservedPermission> told(
            String user, String type, String name, KafkaFuture<Set<AclOperation>> operations)
            throws ExecutionException, InterruptedException {
        try {
            return operations.get().stream()
                    .map(operation -> new ObservedPermission(user, operation.name(), type, name))
                    .toList();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof AuthorizationException) {
                return List.of();
            }
            throw e;
        }
    }
}
