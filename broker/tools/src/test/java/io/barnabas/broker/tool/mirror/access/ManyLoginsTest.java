package io.barnabas.broker.tool.mirror.access;

import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

import io.barnabas.broker.client.HurriedClock;
import io.barnabas.broker.client.InMemoryChannel;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.security.ClientMechanism;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.wire.ApiMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** The trial logins of thousands of users take longer than a command retries, and some of their connections break. */
class ManyLoginsTest {
    private static final int USERS = 3_000;
    private static final long LOGIN_MS = 20;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aBrokenConnectionLeavesNoUserUntried(boolean atOwnListener) {
        assertEquals(USERS, refusedUsers(atOwnListener, login -> login % 1_000 == 0));
    }

    @Test
    void aListenerThatStaysSilentEndsTheLogins() {
        assertThrows(ApiException.class, () -> refusedUsers(true, login -> login > 100));
        assertEquals(100, refusedUsers(false, login -> login > 100));
    }

    private static int refusedUsers(boolean atOwnListener, IntPredicate breaks) {
        var cluster = new AclClusterFake();
        cluster.configs.put("listeners", "SASL_PLAINTEXT://localhost:9092");
        cluster.configs.put("sasl.enabled.mechanisms", "SCRAM-SHA-256");
        IntStream.range(0, USERS).forEach(user -> cluster.scramUsers.add("user" + user));
        var clock = new HurriedClock();
        var channel = new InMemoryChannel() {
            private int count;

            @Override
            public ApiMessage answer(int nodeId, ApiMessage request) {
                return cluster.answer(nodeId, request);
            }

            @Override
            public List<ErrorCode> logIn(Optional<HostPort> listener, List<? extends ClientMechanism> logins) {
                if (listener.isEmpty() && !atOwnListener) {
                    return InMemoryChannel.super.logIn(listener, logins);
                }
                clock.pause(LOGIN_MS * logins.size());
                return logins.stream()
                        .map(login -> breaks.test(++count)
                                ? ErrorCode.NETWORK_EXCEPTION
                                : ErrorCode.SASL_AUTHENTICATION_FAILED)
                        .toList();
            }
        };
        return UserCopy.withWrongPassword(channel.client(clock), user -> Optional.of("wrong"))
                .size();
    }
}
