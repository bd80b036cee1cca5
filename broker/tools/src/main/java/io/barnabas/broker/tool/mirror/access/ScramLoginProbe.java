package io.barnabas.broker.tool.mirror.access;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.barnabas.broker.client.access.UserAdmin;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.security.ScramAlgorithm;
import io.barnabas.broker.client.security.ScramTrial;
import io.barnabas.broker.tool.mirror.access.ScramLoginResult.Outcome;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

/** Learns by logins what no API tells: whether a password is right, and whether one has changed. */
final class ScramLoginProbe {
    private static final int LOGINS_AT_ONCE = 16;

    /** One broker may be down, but a listener that is closed to this machine must not cost a timeout for each. */
    private static final int BROKERS_PER_LISTENER = 2;

    private final ReportedAccess cluster;
    private final UserAdmin admin;
    private final Function<String, Optional<String>> passwords;
    private final Map<String, Map<ScramAlgorithm, ScramLoginResult>> results = new HashMap<>();

    /** Tries each credential of the chosen users. Throws ApiException if the command's own listener stays silent. */
    ScramLoginProbe(
            ReportedAccess cluster,
            Map<String, Map<ScramAlgorithm, Integer>> users,
            Predicate<String> chosen,
            Function<String, Optional<String>> passwords) {
        this.cluster = cluster;
        this.passwords = passwords;
        admin = new UserAdmin(cluster.client());
        var names = users.keySet().stream().filter(chosen).sorted().toList();
        for (var scram : ScramAlgorithm.values()) {
            ask(
                    scram,
                    names.stream()
                            .filter(user -> users.get(user).containsKey(scram))
                            .collect(Collectors.toCollection(TreeSet::new)));
        }
    }

    Map<ScramAlgorithm, ScramLoginResult> of(String user) {
        return results.getOrDefault(user, Map.of());
    }

    private void ask(ScramAlgorithm scram, Set<String> pending) {
        var attempts = cluster.client().retryFor(cluster.client().retryMs());
        int left = pending.size();
        while (askAt(Optional.empty(), scram, pending).contains(ErrorCode.NETWORK_EXCEPTION)) {
            if (pending.size() < left) {
                // The time that many logins take is no waiting.
                left = pending.size();
                attempts = cluster.client().retryFor(cluster.client().retryMs());
            }
            if (!attempts.another()) {
                throw new ApiException(
                        ErrorCode.NETWORK_EXCEPTION, "A broker does not answer logins with " + scram.mechanism() + ".");
            }
        }
        if (pending.isEmpty()) {
            return;
        }
        var offering = cluster.listeners().stream()
                .filter(listener -> listener.mayOffer(scram.mechanism()))
                .toList();
        Map<String, Integer> tries = new HashMap<>();
        for (var listener : offering) {
            // An eavesdropper could guess a password from its proof, so a command with TLS never does without.
            if (listener.usesTls() == admin.logsInWithTls()
                    && listener.address().isPresent()
                    && tries.merge(listener.name(), 1, Integer::sum) <= BROKERS_PER_LISTENER) {
                askAt(listener.address(), scram, pending);
            }
        }
        var rest = offering.isEmpty() && !cluster.listeners().isEmpty()
                ? ScramLoginResult.NOT_OFFERED
                : ScramLoginResult.UNKNOWN;
        pending.forEach(user -> note(user, scram, rest));
    }

    /** Removes the users that get an answer, until a whole portion gets none. Returns why that was. */
    private Set<ErrorCode> askAt(Optional<HostPort> listener, ScramAlgorithm scram, Set<String> pending) {
        Set<ErrorCode> failures = EnumSet.noneOf(ErrorCode.class);
        // The first login goes alone, because a listener without the mechanism logs each attempt.
        for (int count = 1; !pending.isEmpty() && failures.isEmpty(); count = LOGINS_AT_ONCE) {
            var users = pending.stream().limit(count).toList();
            var trials = users.stream()
                    .map(user -> new ScramTrial(scram, user, passwords.apply(user)))
                    .toList();
            int left = pending.size();
            var errors = admin.tryLogins(listener, trials);
            for (int i = 0; i < users.size(); i++) {
                var user = users.get(i);
                var error = errors.get(i);
                if (error == ErrorCode.NONE || error == ErrorCode.SASL_AUTHENTICATION_FAILED) {
                    var failed = passwords.apply(user).isPresent() ? Outcome.REFUSED : Outcome.SALT_ONLY;
                    note(
                            user,
                            scram,
                            new ScramLoginResult(
                                    error == ErrorCode.NONE ? Outcome.ACCEPTED : failed,
                                    trials.get(i).salt()));
                    pending.remove(user);
                } else {
                    failures.add(error);
                }
            }
            if (pending.size() < left) {
                failures.clear();
            }
        }
        return failures;
    }

    private void note(String user, ScramAlgorithm scram, ScramLoginResult result) {
        results.computeIfAbsent(user, name -> new EnumMap<>(ScramAlgorithm.class))
                .put(scram, result);
    }
}
