package io.barnabas.broker.tool.mirror.copy;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.RequestPortions;
import io.barnabas.broker.client.access.AclAdmin;
import io.barnabas.broker.tool.mirror.FenceNotes;
import io.barnabas.broker.tool.mirror.ImportedEntries;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.MirrorState;
import io.barnabas.broker.tool.mirror.copy.SyncReport.Copied;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.acl.AclPermission;
import io.barnabas.protocol.acl.AclResourceType;
import io.barnabas.protocol.acl.PatternType;
import io.barnabas.protocol.acl.ResourcePattern;

/** Lets the ACLs here follow those of the source. */
final class AclSync {
    private static final int ACLS_AT_ONCE = 1_000;
    private static final AclBinding ALL = AclBinding.allOn(ResourcePattern.ANY);

    private final MirrorClusters migration;
    private final SyncReport report;
    private final AclAdmin here;

    AclSync(MirrorClusters migration, SyncReport report) {
        this.migration = migration;
        this.report = report;
        here = new AclAdmin(migration.target());
    }

    /**
     * Copies new ACLs, and removes copies whose originals are gone.
     *
     * @param before the state with its notes, from before this call
     * @param follows whether the ACLs that name exactly this topic follow the source
     */
    void run(MirrorState before, Predicate<String> follows) {
        var source = migration.source();
        var listed = ofSource(source);
        if (listed.isEmpty()) {
            return;
        }
        var notes = migration.stateWithNotes().notes();
        var wanted = new LinkedHashSet<>(listed.get());
        // A cut-over may have set or lifted a fence while the source was asked.
        FenceNotes.acls(before.notes()).forEach(wanted::remove);
        FenceNotes.acls(notes).forEach(wanted::remove);
        wanted.removeIf(acl -> !applies(acl, follows));
        if (wanted.removeIf(AclSync::isUnknown)) {
            report.warnings().add("Some ACLs of the source are of a kind that is unknown here, and are left out.");
        }
        var imports = new ImportedEntries("acls", notes);
        ofTarget(wanted.size()).ifPresent(present -> {
            keepClusterOpen(wanted, present, source.user());
            create(wanted.stream().filter(acl -> !present.contains(acl)).toList(), imports);
            var gone = present.stream()
                    .filter(acl -> !wanted.contains(acl) && applies(acl, follows) && imports.contains(identity(acl)))
                    .collect(Collectors.toCollection(LinkedHashSet::new));
            inOrder(gone, AclPermission.ALLOW, here::delete);
            imports.retain(Stream.concat(wanted.stream(), present.stream().filter(acl -> !gone.contains(acl)))
                    .map(AclSync::identity));
            imports.save(migration);
        });
    }

    /** Whether the source has ACLs, or hides them, and the target has no authorizer. */
    static boolean wouldExpose(Client source, Client target) {
        return !enforcesAcls(target, acls -> true) && enforcesAcls(source, acls -> !acls.isEmpty());
    }

    private static boolean enforcesAcls(Client cluster, Predicate<List<AclBinding>> count) {
        try {
            return count.test(new AclAdmin(cluster).list(ALL));
        } catch (ApiException e) {
            return switch (e.error()) {
                case CLUSTER_AUTHORIZATION_FAILED -> true;
                case SECURITY_DISABLED, UNSUPPORTED_VERSION -> false;
                default -> throw e;
            };
        }
    }

    private Optional<List<AclBinding>> ofSource(Client source) {
        try {
            return Optional.of(new AclAdmin(source).list(ALL));
        } catch (ApiException e) {
            if (e.error() == ErrorCode.CLUSTER_AUTHORIZATION_FAILED) {
                report.warnings()
                        .add("ACLs are not copied: the source's user needs the permission DESCRIBE on the cluster.");
            } else if (e.error() != ErrorCode.SECURITY_DISABLED && e.error() != ErrorCode.UNSUPPORTED_VERSION) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private Optional<Set<AclBinding>> ofTarget(int wanted) {
        try {
            return Optional.of(new LinkedHashSet<>(here.list(ALL)));
        } catch (ApiException e) {
            if (e.error() != ErrorCode.SECURITY_DISABLED) {
                throw e;
            }
            if (wanted > 0) {
                report.warnings()
                        .add("The source has " + SyncPhrases.count(wanted, "ACL")
                                + ", but this cluster enforces none, so every"
                                + " client here can read the copy. Set authorizer.class.name, and sync again.");
            }
            return Optional.empty();
        }
    }

    /**
     * Where allow.everyone.if.no.acl.found is set, the first ACL on the cluster locks out everybody else, including
     * our own brokers and this command. No request tells that setting, so a sync never makes the first one.
     */
    private void keepClusterOpen(Set<AclBinding> wanted, Set<AclBinding> present, Optional<String> own) {
        if (present.stream().anyMatch(AclSync::isOnCluster)) {
            return;
        }
        own.ifPresent(user -> {
            if (wanted.removeIf(acl -> isOnCluster(acl) && acl.principal().equals("User:" + user))) {
                report.skipForOwnUser(user, "its ACLs on the cluster");
            }
        });
        var waiting = wanted.stream()
                .filter(AclSync::isOnCluster)
                .sorted(AclBinding.ORDER)
                .map(acl -> acl.permission() + " " + acl.operation() + " for " + acl.principal())
                .distinct()
                .toList();
        if (wanted.removeIf(AclSync::isOnCluster)) {
            report.warnings()
                    .add("The source's ACLs on the resource \"cluster\" are not copied yet: "
                            + SyncPhrases.some(waiting)
                            + ". There is no such ACL here, and the first one can lock out all whom it does not name,"
                            + " except super users. Give your administrators and brokers their permissions first, as in"
                            + " \"barnabas acl allow USER all cluster\". The next sync then copies these.");
        }
    }

    private void create(List<AclBinding> missing, ImportedEntries imports) {
        missing.forEach(acl -> imports.add(identity(acl)));
        imports.save(migration);
        inOrder(missing, AclPermission.DENY, here::create);
    }

    /** Nobody may have more rights in between than before or after. */
    private void inOrder(Collection<AclBinding> acls, AclPermission first, Consumer<List<AclBinding>> change) {
        var parts = acls.stream().collect(Collectors.partitioningBy(acl -> acl.permission() == first));
        for (var part : List.of(parts.get(true), parts.get(false))) {
            for (var some : RequestPortions.of(part, ACLS_AT_ONCE)) {
                change.accept(some);
                report.count(Copied.ACLS, some.size());
            }
        }
    }

    private static boolean applies(AclBinding acl, Predicate<String> follows) {
        var resource = acl.resource();
        return resource.type() != AclResourceType.TOPIC
                || resource.patternType() != PatternType.LITERAL
                || resource.name().equals(AclBinding.WILDCARD)
                || follows.test(resource.name());
    }

    private static boolean isOnCluster(AclBinding acl) {
        return acl.resource().type() == AclResourceType.CLUSTER;
    }

    private static boolean isUnknown(AclBinding acl) {
        return acl.resource().type() == AclResourceType.UNKNOWN
                || acl.resource().patternType() == PatternType.UNKNOWN
                || acl.operation() == AclOperation.UNKNOWN
                || acl.permission() == AclPermission.UNKNOWN;
    }

    private static List<?> identity(AclBinding acl) {
        var resource = acl.resource();
        return List.of(
                resource.type().code(),
                resource.name(),
                resource.patternType().code(),
                acl.principal(),
                acl.host(),
                acl.operation().code(),
                acl.permission().code());
    }
}
