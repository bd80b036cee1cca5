package io.barnabas.compat.differential;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DescribeAclsRequestData;

/** Creates, describes and deletes ACLs. Each scenario leaves none behind. */
final class AclScenarios {
    private static final byte ANY = 1;
    private static final byte TOPIC = 2;
    private static final byte GROUP = 3;
    private static final byte CLUSTER = 4;
    private static final byte MATCH = 2;
    private static final byte LITERAL = 3;
    private static final byte PREFIXED = 4;
    private static final byte ALL = 2;
    private static final byte READ = 3;
    private static final byte DENY = 2;
    private static final byte ALLOW = 3;
    private static final byte NO_SUCH_CODE = 99;

    private AclScenarios() {}

    static void filters(SecuritySteps steps, int version) {
        var acls = create(
                acl("orders"),
                acl("orders"),
                acl("orders").setPrincipal("User:*").setPermissionType(DENY),
                acl("orders").setHost("10.0.0.1").setOperation(ALL),
                acl("orders").setResourceType(GROUP),
                acl("orders").setResourcePatternType(PREFIXED),
                acl("ord").setResourcePatternType(PREFIXED),
                acl("*"),
                acl("*").setResourcePatternType(PREFIXED),
                acl("zürich 😀").setPrincipal("Group:a:b"),
                acl("kafka-cluster").setResourceType(CLUSTER));
        steps.change(acls, version);
        steps.change(acls, version);
        var filters = new ArrayList<DeleteAclsFilter>();
        for (byte pattern = ANY; pattern <= PREFIXED; pattern++) {
            for (var name : Arrays.asList(null, "orders", "orders-2", "*", "")) {
                filters.add(any().setPatternTypeFilter(pattern).setResourceNameFilter(name));
            }
        }
        filters.addAll(List.of(
                any().setResourceTypeFilter(GROUP),
                any().setPrincipalFilter("User:alice"),
                any().setPrincipalFilter("User:*"),
                any().setHostFilter("10.0.0.1"),
                any().setOperation(READ),
                any().setOperation(ALL),
                any().setPermissionType(DENY),
                any().setResourceTypeFilter(NO_SUCH_CODE),
                any().setPatternTypeFilter(NO_SUCH_CODE),
                any().setOperation(NO_SUCH_CODE),
                any().setPermissionType(NO_SUCH_CODE)));
        filters.forEach(filter -> steps.describe(describe(filter), version));
        steps.change(delete(any().setPatternTypeFilter(MATCH).setResourceNameFilter("order")), version);
        steps.describe(describe(any()), version);
        steps.change(new DeleteAclsRequestData().setFilters(filters), version);
        steps.describe(describe(any()), version);
    }

    static void badInput(SecuritySteps steps, int version) {
        steps.change(
                create(
                        acl(""),
                        acl("other").setResourceType(CLUSTER),
                        acl("t").setPrincipal("alice"),
                        acl("t").setPrincipal(":"),
                        acl("t").setHost(""),
                        acl("t").setHost("not an address"),
                        acl("t").setResourceType(NO_SUCH_CODE),
                        acl("t").setResourcePatternType(NO_SUCH_CODE),
                        acl("t").setOperation(NO_SUCH_CODE),
                        acl("t").setPermissionType((byte) -1),
                        acl("t").setResourceType((byte) 7).setOperation((byte) 15)),
                version);
        var networks = Stream.of(
                "10.0.0.0/8",
                "010.0.0.0/08",
                "10.0.0.0/33",
                "10.0.0.300/8",
                "10.0.0/8",
                "10.0.0.0/",
                "a/8",
                "::/0",
                "[::1]/64",
                "::1/129",
                "::1/-1",
                "::1/x",
                "::1/1/2",
                "::ffff:1.2.3.4/100",
                "fe80::1%lo/64");
        steps.change(create(networks.map(host -> acl("t").setHost(host)).toArray(AclCreation[]::new)), version);
        for (var filterLike : List.of(
                acl("t").setResourceType(ANY),
                acl("t").setResourcePatternType(MATCH),
                acl("t").setOperation(ANY),
                acl("t").setPermissionType(ANY))) {
            steps.change(create(acl("valid"), filterLike), version);
        }
        steps.change(create(), version);
        steps.change(delete(), version);
        steps.malformed(create(acl("t").setOperation((byte) 0)), version);
        steps.malformed(delete(any().setResourceTypeFilter((byte) 0)), version);
        steps.malformed(describe(any().setPatternTypeFilter((byte) 0)), version);
        steps.change(delete(any()), version);
    }

    static AclCreation acl(String topic) {
        return new AclCreation()
                .setResourceType(TOPIC)
                .setResourceName(topic)
                .setResourcePatternType(LITERAL)
                .setPrincipal("User:alice")
                .setHost("*")
                .setOperation(READ)
                .setPermissionType(ALLOW);
    }

    static DeleteAclsFilter any() {
        return new DeleteAclsFilter()
                .setResourceTypeFilter(ANY)
                .setResourceNameFilter(null)
                .setPatternTypeFilter(ANY)
                .setPrincipalFilter(null)
                .setHostFilter(null)
                .setOperation(ANY)
                .setPermissionType(ANY);
    }

    static CreateAclsRequestData create(AclCreation... acls) {
        return new CreateAclsRequestData().setCreations(List.of(acls));
    }

    static DeleteAclsRequestData delete(DeleteAclsFilter... filters) {
        return new DeleteAclsRequestData().setFilters(List.of(filters));
    }

    static DescribeAclsRequestData describe(DeleteAclsFilter filter) {
        return new DescribeAclsRequestData()
                .setResourceTypeFilter(filter.resourceTypeFilter())
                .setResourceNameFilter(filter.resourceNameFilter())
                .setPatternTypeFilter(filter.patternTypeFilter())
                .setPrincipalFilter(filter.principalFilter())
                .setHostFilter(filter.hostFilter())
                .setOperation(filter.operation())
                .setPermissionType(filter.permissionType());
    }
}
