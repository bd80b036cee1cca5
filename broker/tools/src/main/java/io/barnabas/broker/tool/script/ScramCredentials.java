package io.barnabas.broker.tool.script;

import java.io.PrintStream;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.text.Escapes;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AlterUserScramCredentialsRequest;
import io.barnabas.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialDeletion;
import io.barnabas.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialUpsertion;
import io.barnabas.protocol.message.AlterUserScramCredentialsResponse;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.DescribeUserScramCredentialsRequest;
import io.barnabas.protocol.message.DescribeUserScramCredentialsResponse;

/** {@code kafka-configs.sh} for the passwords of users. Only a salted hash leaves this program. */
final class ScramCredentials {
    /** The index is the id of the mechanism. */
    private static final List<String> MECHANISMS = List.of("UNKNOWN", "SCRAM-SHA-256", "SCRAM-SHA-512");

    private static final Pattern CREDENTIAL = Pattern.compile("(?:iterations=(?:-1|(\\d{1,9})),)?password=(.+)");
    private static final int MIN_ITERATIONS = 4_096;
    private static final int MAX_ITERATIONS = 16_384;
    private static final int SALT_BYTES = 26;

    private final Client client;

    ScramCredentials(Client client) {
        this.client = client;
    }

    static boolean isMechanism(String key) {
        return MECHANISMS.indexOf(key) > 0;
    }

    /** Prints the credentials of a user, or of all users. */
    void describe(Optional<String> user, PrintStream out) {
        DescribeUserScramCredentialsResponse response = client.ask(new DescribeUserScramCredentialsRequest()
                .users(user.map(name -> List.of(new DescribeUserScramCredentialsRequest.UserName().name(name)))
                        .orElse(null)));
        Client.check(response.errorCode(), response.errorMessage());
        for (var result : response.results()) {
            if (result.errorCode() != ErrorCode.RESOURCE_NOT_FOUND.code()) {
                Client.check(result.errorCode(), result.errorMessage());
                out.println("SCRAM credential configs for user-principal '" + Escapes.name(result.user()) + "' are "
                        + result.credentialInfos().stream()
                                .map(info -> mechanism(info.mechanism()) + "=iterations=" + info.iterations())
                                .collect(Collectors.joining(", ")));
            }
        }
    }

    private static String mechanism(byte id) {
        return MECHANISMS.get(id > 0 && id < MECHANISMS.size() ? id : 0);
    }

    /** Sets the password of each mechanism, and deletes it where the value is null. */
    void alter(String user, Map<String, String> changes) {
        var request = new AlterUserScramCredentialsRequest();
        changes.forEach((mechanism, credential) -> {
            byte id = (byte) MECHANISMS.indexOf(mechanism);
            if (credential == null) {
                request.deletions().add(new ScramCredentialDeletion().name(user).mechanism(id));
            } else {
                request.upsertions()
                        .add(hashed(mechanism, credential).name(user).mechanism(id));
            }
        });
        if (!client.supports(ApiKey.ALTER_USER_SCRAM_CREDENTIALS, 0)) {
            throw new ApiException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "The node does not support ALTER_USER_SCRAM_CREDENTIALS: it has no users.");
        }
        AlterUserScramCredentialsResponse response = client.ask(request);
        response.results().forEach(result -> Client.check(result.errorCode(), result.errorMessage()));
    }

    private static ScramCredentialUpsertion hashed(String mechanism, String credential) {
        var parts = CREDENTIAL.matcher(credential);
        if (!parts.matches()) {
            throw new UsageException("Write " + mechanism + "=[password=TEXT] or [iterations=N,password=TEXT].");
        }
        int iterations = parts.group(1) == null ? MIN_ITERATIONS : Integer.parseInt(parts.group(1));
        if (iterations < MIN_ITERATIONS || iterations > MAX_ITERATIONS) {
            throw new UsageException(mechanism + " needs " + MIN_ITERATIONS + " to " + MAX_ITERATIONS + " iterations.");
        }
        byte[] salt = new byte[SALT_BYTES];
        new SecureRandom().nextBytes(salt);
        int bits = Integer.parseInt(mechanism.substring(mechanism.lastIndexOf('-') + 1));
        try {
            // The function Hi of SCRAM is PBKDF2 with one block of output.
            var key = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA" + bits)
                    .generateSecret(new PBEKeySpec(parts.group(2).toCharArray(), salt, iterations, bits));
            return new ScramCredentialUpsertion()
                    .iterations(iterations)
                    .salt(salt)
                    .saltedPassword(key.getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Every JDK has PBKDF2", e);
        }
    }
}
