package io.barnabas.broker.network;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.barnabas.broker.network.GuardedListener.Client;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class UserConnectionsTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theUserWithMostConnectionsMakesRoomUntilBothHaveHalf(boolean byDescriptors) {
        try (var listener = new GuardedListener(Map.of())) {
            if (byDescriptors) {
                listener.limits.connectionsByDescriptors(4);
            } else {
                listener.limits.maxConnections(4);
            }
            var ofAlice =
                    Stream.generate(() -> logIn(listener, "alice")).limit(5).toList();
            assertEquals(List.of(true, true, true, true, false), areOpen(ofAlice));

            var ofBob = Stream.generate(() -> logIn(listener, "bob")).limit(3).toList();
            assertEquals(List.of(true, true, false), areOpen(ofBob));
            assertEquals(List.of(false, false, true, true, false), areOpen(ofAlice));
            assertFalse(logIn(listener, "alice").isOpen());

            ofBob.forEach(Client::disconnect);
            assertTrue(logIn(listener, "alice").isOpen());
            assertTrue(logIn(listener, "alice").isOpen());
            assertFalse(logIn(listener, "alice").isOpen());
        }
    }

    private static Client logIn(GuardedListener listener, String user) {
        var client = listener.connect();
        client.logIn(user);
        // Other connections finish closing.
        listener.pass(1);
        return client;
    }

    private static List<Boolean> areOpen(List<Client> clients) {
        return clients.stream().map(Client::isOpen).toList();
    }
}
