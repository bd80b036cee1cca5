package io.barnabas.broker.tool.mirror.copy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.access.UserAdmin;
import io.barnabas.broker.client.security.ScramAlgorithm;
import io.barnabas.broker.tool.mirror.ImportedEntries;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.MirrorState;
import io.barnabas.broker.tool.mirror.copy.SyncReport.Copied;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

/**
 * Creates the SCRAM users of the source that are missing here. It never changes a password, and removes no user: the
 * administrator of this cluster may have the same name as one of the source.
 */
final class UserSync {
    private final MirrorClusters migration;
    private final SyncReport report;

    UserSync(MirrorClusters migration, SyncReport report) {
        this.migration = migration;
        this.report = report;
    }

    void run(MirrorState state, ScramPasswordFile passwords) {
        var source = migration.source();
        var listed = ofSource(source);
        if (listed.isEmpty()) {
            return;
        }
        var theirs = listed.get();
        var strangers = passwords.lines(user -> !theirs.containsKey(user));
        if (!strangers.isEmpty()) {
            report.warnings()
                    .add("The source does not have the users of these lines of the passwords: "
                            + SyncPhrases.some(strangers) + ".");
        }
        if (!theirs.isEmpty()) {
            copy(theirs, new ImportedEntries("users", state.notes()), passwords, source.user());
        }
    }

    private void copy(
            Map<String, Map<ScramAlgorithm, Integer>> theirs,
            ImportedEntries imports,
            ScramPasswordFile passwords,
            Optional<String> own) {
        var ours = new UserAdmin(migration.target()).all();
        List<String> missing = new ArrayList<>();
        List<String> kept = new ArrayList<>();
        List<String> creatable = new ArrayList<>();
        for (var user : theirs.keySet()) {
            boolean hasPassword = passwords.of(user).isPresent();
            if (!ours.containsKey(user) || imports.contains(List.of(user))) {
                if (!ours.getOrDefault(user, Map.of())
                        .keySet()
                        .containsAll(theirs.get(user).keySet())) {
                    (hasPassword ? creatable : missing).add(user);
                }
            } else if (hasPassword) {
                kept.add(user);
            }
        }
        creatable.forEach(user -> imports.add(List.of(user)));
        imports.save(migration);
        for (var user : creatable) {
            // A request may change only one credential of a user.
            theirs.get(user).forEach((mechanism, iterations) -> {
                if (!ours.getOrDefault(user, Map.of()).containsKey(mechanism)) {
                    create(user, mechanism, iterations, passwords.of(user).orElseThrow());
                }
            });
            report.count(Copied.USERS, 1);
        }
        if (!kept.isEmpty()) {
            report.warnings()
                    .add("These users were here before, and keep their passwords: " + SyncPhrases.some(kept) + ".");
        }
        if (own.isPresent() && missing.remove(own.get())) {
            report.skipForOwnUser(own.get(), "its password");
        }
        if (!missing.isEmpty()) {
            report.warnings()
                    .add("These SCRAM users cannot log in here, because the source tells no passwords: "
                            + SyncPhrases.some(missing)
                            + ". Give --passwords to \"barnabas mirror sync\", or use \"barnabas user add\".");
        }
    }

    private Optional<Map<String, Map<ScramAlgorithm, Integer>>> ofSource(Client source) {
        try {
            var users = new TreeMap<>(new UserAdmin(source).all());
            users.values().removeIf(Map::isEmpty);
            return Optional.of(users);
        } catch (ApiException e) {
            if (e.error() == ErrorCode.CLUSTER_AUTHORIZATION_FAILED) {
                report.warnings()
                        .add(
                                "SCRAM users are not copied: the source's user needs the permission DESCRIBE on the cluster.");
                return Optional.empty();
            } else if (e.error() == ErrorCode.UNSUPPORTED_VERSION) {
                return Optional.of(Map.of());
            }
            throw e;
        }
    }

    private void create(String user, ScramAlgorithm mechanism, int theirIterations, String password) {
        int iterations =
                Math.max(ScramAlgorithm.MIN_ITERATIONS, Math.min(ScramAlgorithm.MAX_ITERATIONS, theirIterations));
        new UserAdmin(migration.target()).alter(new UserAdmin.Changes(user).set(mechanism, password, iterations));
    }
}
