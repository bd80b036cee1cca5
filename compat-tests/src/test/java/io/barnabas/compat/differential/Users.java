package io.barnabas.compat.differential;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.resource.ResourceType;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** One user of SASL/PLAIN for each set of rights that a test needs, so that no ACL changes while the test runs. */
final class Users {
    static final String ADMIN = "admin";

    private static final String PASSWORD = "password";

    private final Map<Rights, String> names = new LinkedHashMap<>();

    /** What a user is allowed and denied. */
    record Rights(List<Right> allowed, List<Right> denied) {
        static Rights only(List<Right> allowed) {
            return new Rights(allowed, List.of());
        }

        static Rights allBut(Right denied) {
            var all = Stream.of(
                            ResourceType.TOPIC,
                            ResourceType.GROUP,
                            ResourceType.TRANSACTIONAL_ID,
                            ResourceType.DELEGATION_TOKEN,
                            ResourceType.USER)
                    .map(type -> new Right(AclOperation.ALL, type, "*"));
            return new Rights(
                    Stream.concat(all, Stream.of(Right.onCluster(AclOperation.ALL)))
                            .toList(),
                    List.of(denied));
        }

        @Override
        public String toString() {
            return denied.isEmpty() ? allowed.toString() : "all but " + denied;
        }
    }

    void add(Rights rights) {
        names.putIfAbsent(rights, "user" + names.size());
    }

    String with(Rights rights) {
        return names.get(rights);
    }

    /** The value of {@code sasl.jaas.config} for a listener of a node, which itself is {@link #ADMIN}. */
    String jaas() {
        return Stream.concat(Stream.of(ADMIN), names.values().stream())
                .map(name -> " user_" + name + "=" + PASSWORD)
                .collect(Collectors.joining(
                        "",
                        "org.apache.kafka.common.security.plain.PlainLoginModule required username=" + ADMIN
                                + " password=" + PASSWORD,
                        ";"));
    }

    List<AclCreation> acls() {
        var acls = new ArrayList<AclCreation>();
        names.forEach((rights, name) -> {
            rights.allowed.forEach(right -> acls.add(right.toAcl(name, AclPermissionType.ALLOW)));
            rights.denied.forEach(right -> acls.add(right.toAcl(name, AclPermissionType.DENY)));
        });
        return acls;
    }

    static Session logIn(String user, int port) {
        var session = new Session(user, port);
        session.quietly(new SaslHandshakeRequestData().setMechanism("PLAIN"), 1);
        var token = ("\0" + user + "\0" + PASSWORD).getBytes(UTF_8);
        SaslAuthenticateResponseData answer = session.quietly(new SaslAuthenticateRequestData().setAuthBytes(token), 2);
        assertEquals(0, answer.errorCode(), answer.errorMessage());
        return session;
    }
}
