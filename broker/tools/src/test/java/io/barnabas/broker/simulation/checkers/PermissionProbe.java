package io.barnabas.broker.simulation.checkers;

import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

import io.barnabas.broker.simulation.MigrationWorkload;
import io.barnabas.broker.simulation.RandomAccessRules;
import io.barnabas.broker.simulation.Site;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.harness.migration.ObservedPermission;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.acl.AclResourceType;
import io.barnabas.protocol.message.DescribeGroupsRequest;
import io.barnabas.protocol.message.DescribeGroupsResponse;
import io.barnabas.protocol.message.EndTxnRequest;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.protocol.wire.ApiMessage;

/** Asks a cluster, as each user, what that user may do. It reads no ACL and no setting. */
public final class PermissionProbe {
    private final SimulatedTime time;
    private final Site site;
    private final Set<ObservedPermission> found = new LinkedHashSet<>();

    private PermissionProbe(SimulatedTime time, Site site) {
        this.time = time;
        this.site = site;
    }

    public static Set<ObservedPermission> of(SimulatedTime time, Site site) {
        var probe = new PermissionProbe(time, site);
        site.awaitMetadata();
        RandomAccessRules.USERS.forEach(probe::askAs);
        return probe.found;
    }

    private void askAs(String user) {
        var all = new MetadataRequest()
                .topics(null)
                .includeTopicAuthorizedOperations(true)
                .includeClusterAuthorizedOperations(true);
        var metadata = (MetadataResponse) ask(user, site::anyNode, all, 10, Objects::nonNull);
        add(user, AclResourceType.CLUSTER, "cluster", metadata.clusterAuthorizedOperations());
        metadata.topics().stream()
                .filter(topic -> !topic.isInternal())
                .forEach(topic -> add(user, AclResourceType.TOPIC, topic.name(), topic.topicAuthorizedOperations()));

        var describe =
                new DescribeGroupsRequest().groups(MigrationWorkload.GROUPS).includeAuthorizedOperations(true);
        var groups = (DescribeGroupsResponse) ask(
                user,
                site.coordinator(false),
                describe,
                5,
                response -> response instanceof DescribeGroupsResponse described
                        && described.groups().stream()
                                .noneMatch(group -> Site.passes(ErrorCode.of(group.errorCode()))));
        groups.groups()
                .forEach(group -> add(user, AclResourceType.GROUP, group.groupId(), group.authorizedOperations()));

        // No producer has this id, so the request changes nothing.
        var end = new EndTxnRequest()
                .transactionalId(MigrationWorkload.TRANSACTIONAL_ID)
                .producerId(Long.MAX_VALUE);
        if (Site.errorOf(ask(user, site::anyNode, end, 4, Objects::nonNull))
                != ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED) {
            add(user, AclResourceType.TRANSACTIONAL_ID, end.transactionalId(), 1 << AclOperation.WRITE.code());
        }
    }

    private ApiMessage ask(
            String user, IntSupplier node, ApiMessage request, int version, Predicate<ApiMessage> tells) {
        var response = new ApiMessage[1];
        time.poll(site + " tells the permissions of " + user, () -> {
            response[0] = time.<ApiMessage>result(
                    "a node answers", done -> site.as(user).send(node.getAsInt(), request, version, done));
            return tells.test(response[0]);
        });
        return response[0];
    }

    private void add(String user, AclResourceType type, String name, int operations) {
        type.operations().stream()
                .filter(operation -> (operations & (1 << operation.code())) != 0)
                .forEach(operation -> found.add(new ObservedPermission(user, operation.name(), type.name(), name)));
    }
}
