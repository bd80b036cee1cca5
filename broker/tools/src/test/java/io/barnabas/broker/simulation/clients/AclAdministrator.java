package io.barnabas.broker.simulation.clients;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

import io.barnabas.broker.client.access.AclAdmin;
import io.barnabas.broker.client.access.AclWords;
import io.barnabas.broker.simulation.MigrationOperator;
import io.barnabas.broker.simulation.MigrationWorld;
import io.barnabas.broker.simulation.RandomAccessRules;
import io.barnabas.harness.migration.ClusterRole;
import io.barnabas.protocol.acl.AclBinding;

import static io.barnabas.harness.migration.ClusterRole.SOURCE;

/** Adds and removes random ACLs at one cluster, and checks that no command undoes that. */
public final class AclAdministrator {
    private final MigrationWorld world;
    private final ClusterRole role;
    private final MigrationOperator operator;
    private final AclAdmin admin;
    private final Set<AclBinding> added = new TreeSet<>(AclBinding.ORDER);
    private final Set<AclBinding> removed = new TreeSet<>(AclBinding.ORDER);

    public AclAdministrator(MigrationWorld world, ClusterRole role, MigrationOperator operator) {
        this.world = world;
        this.role = role;
        this.operator = operator;
        admin = new AclAdmin(request -> world.site(role).ask(request, 3));
    }

    /** Takes the arguments of {@code barnabas acl}, and returns the ACLs that are new. */
    public Set<AclBinding> add(String rule) {
        var before = list();
        operator.administer(role, "acl " + rule);
        var fresh = list();
        fresh.removeAll(before);
        fresh.stream().filter(acl -> !removed.remove(acl)).forEach(added::add);
        return fresh;
    }

    /** Removes one ACL, or all of one user. Returns those, if there are any. */
    public List<AclBinding> removeAny() {
        // The write block and the ACLs of the migration's user are not the applications'.
        var candidates = (role == SOURCE ? added : list())
                .stream()
                        .filter(acl -> !acl.principal().equals("User:" + RandomAccessRules.MIRROR))
                        .toList();
        if (candidates.isEmpty()) {
            return List.of();
        }
        var one = world.anyOf(candidates);
        var chosen = world.events().chance(0.7)
                ? List.of(one)
                : candidates.stream()
                        .filter(acl -> acl.principal().equals(one.principal()))
                        .toList();
        world.events()
                .log("administrator: removes "
                        + chosen.stream().map(AclWords::line).toList() + " at " + world.site(role));
        admin.delete(chosen);
        chosen.stream().filter(acl -> !added.remove(acl)).forEach(removed::add);
        return chosen;
    }

    /** What the other cluster grants after a removal here is a new decision. */
    public void expectAgain(Set<AclBinding> acls) {
        removed.removeAll(acls);
    }

    public void checkNothingUndone() {
        if (!added.isEmpty() || !removed.isEmpty()) {
            var now = list();
            now.removeIf(acl -> !added.contains(acl) && !removed.contains(acl));
            world.promises().checkUntouched("the administrator's ACLs at the " + role, added, now);
        }
    }

    /** For the source after the way back. */
    public void checkNothingLeftBehind() {
        world.promises().checkUntouched("the ACLs at the " + role, added, list());
    }

    private Set<AclBinding> list() {
        world.site(role).awaitMetadata();
        var all = new TreeSet<>(AclBinding.ORDER);
        all.addAll(admin.list(AclBinding.allOf(null)));
        return all;
    }
}
