package io.barnabas.broker.tool.mirror.copy;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.security.Scram;
import io.barnabas.broker.tool.mirror.Migration;
import io.barnabas.broker.tool.mirror.MirrorState;
import io.barnabas.broker.tool.mirror.Remote;
import io.barnabas.broker.tool.mirror.copy.SyncReport.Copied;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AlterUserScramCredentialsRequest;
import io.barnabas.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialUpsertion;
import io.barnabas.protocol.message.AlterUserScramCredentialsResponse;
import io.barnabas.protocol.message.DescribeUserScramCredentialsRequest;
import io.barnabas.protocol.message.DescribeUserScramCredentialsResponse;

/**
 * Creates the SCRAM users of the source that are missing here. It never changes a password, and removes no user: the
 * administrator of this cluster may have the same name as one of the source.
 */
final class UserSync {
    private final Migration migration;
    private final SyncReport report;

    UserSync(Migration migration, SyncReport report) {
        this.migration = migration;
        this.report = report;
    }

    void run(MirrorState state, Passwords passwords) {
        var source = migration.source();
        var listed = ofSource(source);
        if (listed.isEmpty()) {
            return;
        }
        var theirs = listed.get();
        var strangers = passwords.lines(user -> !theirs.containsKey(user));
        if (!strangers.isEmpty()) {
            report.warnings()
                    .add("The source does not have the users of these lines of the passwords: " + Words.some(strangers)
                            + ".");
        }
        if (!theirs.isEmpty()) {
            copy(theirs, new Imports("users", state.notes()), passwords, source.user());
        }
    }

    private void copy(
            Map<String, Map<Scram, Integer>> theirs, Imports imports, Passwords passwords, Optional<String> own) {
        var ours = list(migration.target());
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
            report.warnings().add("These users were here before, and keep their passwords: " + Words.some(kept) + ".");
        }
        if (own.isPresent() && missing.remove(own.get())) {
            report.skipForOwnUser(own.get(), "its password");
        }
        if (!missing.isEmpty()) {
            report.warnings()
                    .add("These SCRAM users cannot log in here, because the source tells no passwords: "
                            + Words.some(missing)
                            + ". Give --passwords to \"barnabas mirror sync\", or use \"barnabas user add\".");
        }
    }

    private Optional<Map<String, Map<Scram, Integer>>> ofSource(Remote source) {
        try {
            return Optional.of(list(source));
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

    private static Map<String, Map<Scram, Integer>> list(Remote cluster) {
        // Null also means all, but Kafka then never answers a user who lacks the right.
        DescribeUserScramCredentialsResponse response =
                cluster.ask(new DescribeUserScramCredentialsRequest().users(List.of()));
        Client.check(response.errorCode(), response.errorMessage());
        Map<String, Map<Scram, Integer>> users = new TreeMap<>();
        for (var user : response.results()) {
            user.credentialInfos().forEach(info -> Scram.ofType(info.mechanism())
                    .ifPresent(mechanism -> users.computeIfAbsent(user.user(), name -> new EnumMap<>(Scram.class))
                            .put(mechanism, info.iterations())));
        }
        return users;
    }

    private void create(String user, Scram mechanism, int theirIterations, String password) {
        int iterations = Math.max(Scram.MIN_ITERATIONS, Math.min(Scram.MAX_ITERATIONS, theirIterations));
        byte[] salt = Scram.newSalt();
        var credential = new ScramCredentialUpsertion()
                .name(user)
                .mechanism(mechanism.type())
                .iterations(iterations)
                .salt(salt)
                .saltedPassword(mechanism.saltedPassword(password, salt, iterations));
        AlterUserScramCredentialsResponse response =
                migration.target().ask(new AlterUserScramCredentialsRequest().upsertions(List.of(credential)));
        response.results().forEach(result -> Client.check(result.errorCode(), result.errorMessage()));
    }
}
