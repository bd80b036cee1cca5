package io.barnabas.broker.client.access;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ClusterChannel;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.security.ScramAlgorithm;
import io.barnabas.broker.client.security.ScramTrial;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AlterUserScramCredentialsRequest;
import io.barnabas.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialDeletion;
import io.barnabas.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialUpsertion;
import io.barnabas.protocol.message.AlterUserScramCredentialsResponse;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.DescribeUserScramCredentialsRequest;
import io.barnabas.protocol.message.DescribeUserScramCredentialsResponse;

/**
 * Reads and changes the SCRAM credentials of users. Only a salted hash of a password leaves this program. All methods
 * throw ApiException with the broker's error message.
 */
public final class UserAdmin {
    private static final Pattern PERCENT_ENCODED = Pattern.compile("(?:[\\w.-]|%[0-9A-F]{2})++");

    private final Client client;

    /** Changes of one user's credentials. Kafka takes only one of them in a request. */
    public static final class Changes {
        private final String user;
        private final AlterUserScramCredentialsRequest request = new AlterUserScramCredentialsRequest();

        public Changes(String user) {
            this.user = user;
        }

        public Changes set(ScramAlgorithm mechanism, String password, int iterations) {
            return set(mechanism, password, iterations, ScramAlgorithm.newSalt());
        }

        public Changes set(ScramAlgorithm mechanism, String password, int iterations, byte[] salt) {
            request.upsertions()
                    .add(new ScramCredentialUpsertion()
                            .name(user)
                            .mechanism(mechanism.type())
                            .iterations(iterations)
                            .salt(salt)
                            .saltedPassword(mechanism.saltedPassword(password, salt, iterations)));
            return this;
        }

        public Changes delete(ScramAlgorithm mechanism) {
            request.deletions().add(new ScramCredentialDeletion().name(user).mechanism(mechanism.type()));
            return this;
        }
    }

    public UserAdmin(Client client) {
        this.client = client;
    }

    /** The mechanisms of each user with their iterations. */
    public Map<String, Map<ScramAlgorithm, Integer>> all() {
        // Null also means all, but Kafka then never answers a user who lacks the right.
        var users = describe(List.of());
        // Older releases with ZooKeeper list a@b as a%40b (KAFKA-15243), but find a user only by its real name.
        var unclear = users.keySet().stream()
                .filter(user ->
                        user.contains("%") && PERCENT_ENCODED.matcher(user).matches())
                .toList();
        if (!unclear.isEmpty()) {
            unclear.forEach(users::remove);
            users.putAll(describe(unclear.stream()
                    .flatMap(user -> Stream.of(user, URLDecoder.decode(user, StandardCharsets.UTF_8)))
                    .distinct()
                    .map(user -> new DescribeUserScramCredentialsRequest.UserName().name(user))
                    .toList()));
        }
        return users;
    }

    /** The mechanisms of one user with their iterations; empty if there is no such user. */
    public Map<ScramAlgorithm, Integer> mechanisms(String user) {
        return describe(List.of(new DescribeUserScramCredentialsRequest.UserName().name(user)))
                .getOrDefault(user, Map.of());
    }

    private Map<String, Map<ScramAlgorithm, Integer>> describe(
            List<DescribeUserScramCredentialsRequest.UserName> users) {
        DescribeUserScramCredentialsResponse response =
                client.ask(new DescribeUserScramCredentialsRequest().users(users));
        Client.check(response.errorCode(), response.errorMessage());
        Map<String, Map<ScramAlgorithm, Integer>> found = new LinkedHashMap<>();
        for (var result : response.results()) {
            if (result.errorCode() != ErrorCode.RESOURCE_NOT_FOUND.code()) {
                Client.check(result.errorCode(), result.errorMessage());
                Map<ScramAlgorithm, Integer> mechanisms = new LinkedHashMap<>();
                result.credentialInfos().forEach(info -> ScramAlgorithm.ofType(info.mechanism())
                        .ifPresent(mechanism -> mechanisms.put(mechanism, info.iterations())));
                found.put(result.user(), mechanisms);
            }
        }
        return found;
    }

    /** Tries logins as {@link ClusterChannel#logIn} does, and returns the error of each. */
    public List<ErrorCode> tryLogins(Optional<HostPort> listener, List<ScramTrial> trials) {
        return client.channel().logIn(listener, trials);
    }

    /** Whether {@link #tryLogins} connects with TLS. */
    public boolean logsInWithTls() {
        return client.channel().usesTls();
    }

    public void alter(Changes changes) {
        if (!client.supports(ApiKey.ALTER_USER_SCRAM_CREDENTIALS, 0)) {
            throw new ApiException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "The node does not support ALTER_USER_SCRAM_CREDENTIALS: it has no users.");
        }
        AlterUserScramCredentialsResponse response = client.ask(changes.request);
        response.results().forEach(result -> Client.check(result.errorCode(), result.errorMessage()));
    }
}
