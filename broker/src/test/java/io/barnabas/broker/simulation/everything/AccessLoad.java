package io.barnabas.broker.simulation.everything;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.simulation.clients.Clients;
import io.barnabas.broker.simulation.clients.GuestProducer;
import io.barnabas.broker.simulation.clients.SingleRequest;
import io.barnabas.broker.simulation.clients.Target;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.protocol.message.CreateAclsRequest;
import io.barnabas.protocol.message.DeleteAclsRequest;

/**
 * The ACLs of one run of {@link EverythingSimulation}. The applications log in as a user with all rights, which they must
 * never miss. A guest's right to write comes and goes.
 */
final class AccessLoad {
    static final Map<String, String> SETTINGS = Map.of(
            "authorizer.class.name",
            "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users",
            "User:ANONYMOUS");

    private static final String APPLICATION = "application";
    private static final byte TOPIC = 2;
    private static final byte GROUP = 3;
    private static final byte CLUSTER = 4;
    private static final byte TRANSACTIONAL_ID = 5;
    private static final byte ALL = 2;
    private static final byte WRITE = 4;
    private static final byte DESCRIBE = 8;
    private static final byte LITERAL = 3;
    private static final byte ALLOW = 3;
    private static final int VERSION = 3;
    private static final List<CreateAclsRequest.AclCreation> LASTING = List.of(
            acl(APPLICATION, TOPIC, ALL),
            acl(APPLICATION, GROUP, ALL),
            acl(APPLICATION, CLUSTER, ALL),
            acl(APPLICATION, TRANSACTIONAL_ID, ALL),
            acl(GuestProducer.USER, TOPIC, DESCRIBE));

    private final SimulatedCluster cluster;
    private final Recipe recipe;
    private final Clients clients;
    private final List<GuestProducer> guests = new ArrayList<>();

    AccessLoad(SimulatedCluster cluster, Recipe recipe, Clients clients) {
        this.cluster = cluster;
        this.recipe = recipe;
        this.clients = clients;
    }

    private static CreateAclsRequest.AclCreation acl(String user, byte type, byte operation) {
        return new CreateAclsRequest.AclCreation()
                .resourceType(type)
                .resourceName(type == CLUSTER ? "kafka-cluster" : "*")
                .resourcePatternType(LITERAL)
                .principal("User:" + user)
                .host("*")
                .operation(operation)
                .permissionType(ALLOW);
    }

    /** Precondition: all nodes serve, and no application has started. */
    void admitApplications(SimulatedTime time) {
        clients.begin(new SingleRequest(cluster, "ACLs", new CreateAclsRequest().creations(LASTING), VERSION));
        time.poll("all nodes have the ACLs", () -> cluster.machines().stream()
                .allMatch(machine -> machine.node().image().acls().size() == LASTING.size()));
        cluster.logClientsInAs(APPLICATION);
    }

    void start(Target target) {
        var grant = new CreateAclsRequest().creations(List.of(acl(GuestProducer.USER, TOPIC, WRITE)));
        var revocation = new DeleteAclsRequest()
                .filters(List.of(new DeleteAclsRequest.DeleteAclsFilter()
                        .resourceTypeFilter(TOPIC)
                        .resourceNameFilter("*")
                        .patternTypeFilter(LITERAL)
                        .principalFilter("User:" + GuestProducer.USER)
                        .hostFilter("*")
                        .operation(WRITE)
                        .permissionType(ALLOW)));
        recipe.plan(Ingredient.ACLS, 3, () -> clients.begin(new SingleRequest(cluster, "grant", grant, VERSION)));
        recipe.plan(Ingredient.ACLS, 3, () -> clients.begin(new SingleRequest(cluster, "revoke", revocation, VERSION)));
        recipe.plan(Ingredient.ACLS, 4, () -> {
            guests.add(new GuestProducer(
                    cluster,
                    clients.name("guest"),
                    target,
                    image -> image.acls().size() > LASTING.size()));
            clients.begin(guests.get(guests.size() - 1));
            recipe.arose(Ingredient.ACLS);
        });
    }

    void audit() {
        guests.forEach(GuestProducer::audit);
    }
}
