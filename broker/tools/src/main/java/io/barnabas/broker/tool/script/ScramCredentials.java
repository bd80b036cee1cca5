package io.barnabas.broker.tool.script;

import java.io.PrintStream;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.access.UserAdmin;
import io.barnabas.broker.client.security.ScramAlgorithm;
import io.barnabas.broker.text.TerminalEscapes;

/** {@code kafka-configs.sh} for the passwords of users. */
final class ScramCredentials {
    private static final Pattern CREDENTIAL = Pattern.compile("(?:iterations=(?:-1|(\\d{1,9})),)?password=(.+)");

    private final UserAdmin admin;

    ScramCredentials(Client client) {
        admin = new UserAdmin(client);
    }

    static boolean isMechanism(String key) {
        return ScramAlgorithm.named(key).isPresent();
    }

    /** Prints the credentials of a user, or of all users. */
    void describe(Optional<String> user, PrintStream out) {
        user.map(name -> Map.of(name, admin.mechanisms(name)))
                .orElseGet(admin::all)
                .forEach((name, mechanisms) -> {
                    if (!mechanisms.isEmpty()) {
                        out.println("SCRAM credential configs for user-principal '" + TerminalEscapes.name(name)
                                + "' are "
                                + mechanisms.entrySet().stream()
                                        .map(each -> each.getKey().mechanism() + "=iterations=" + each.getValue())
                                        .collect(Collectors.joining(", ")));
                    }
                });
    }

    /** Sets the password of each mechanism, and deletes it where the value is null. */
    void alter(String user, Map<String, String> credentials) {
        var changes = new UserAdmin.Changes(user);
        credentials.forEach((name, credential) -> {
            var mechanism = ScramAlgorithm.named(name).orElseThrow();
            if (credential == null) {
                changes.delete(mechanism);
            } else {
                set(changes, mechanism, credential);
            }
        });
        admin.alter(changes);
    }

    private static void set(UserAdmin.Changes changes, ScramAlgorithm mechanism, String credential) {
        var parts = CREDENTIAL.matcher(credential);
        if (!parts.matches()) {
            throw new UsageException(
                    "Write " + mechanism.mechanism() + "=[password=TEXT] or [iterations=N,password=TEXT].");
        }
        int iterations = parts.group(1) == null ? ScramAlgorithm.MIN_ITERATIONS : Integer.parseInt(parts.group(1));
        if (iterations < ScramAlgorithm.MIN_ITERATIONS || iterations > ScramAlgorithm.MAX_ITERATIONS) {
            throw new UsageException(mechanism.mechanism() + " needs " + ScramAlgorithm.MIN_ITERATIONS + " to "
                    + ScramAlgorithm.MAX_ITERATIONS + " iterations.");
        }
        changes.set(mechanism, parts.group(2), iterations);
    }
}
