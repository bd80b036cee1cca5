package io.barnabas.broker.web;

import java.util.Optional;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SessionsTest {
    private static final Sessions.Login LOGIN = new Sessions.Login(new Credentials("alice", "secret"), "PLAIN");

    private long nanos;
    private final Sessions sessions = new Sessions(() -> nanos);

    @Test
    void aSessionEndsWhenItIsIdleOrOld() {
        var idle = sessions.begin(LOGIN);
        var busy = sessions.begin(LOGIN);
        for (; nanos <= Sessions.LONGEST_NANOS; nanos += Sessions.IDLE_NANOS) {
            assertEquals(Optional.of(LOGIN), sessions.use(busy));
            if (nanos == 2 * Sessions.IDLE_NANOS) {
                assertEquals(Optional.empty(), sessions.use(idle));
            }
        }
        assertEquals(Optional.empty(), sessions.use(busy));
    }

    @Test
    void theSessionThatWasUsedLongestAgoMakesRoom() {
        var used = sessions.begin(LOGIN);
        var unused = sessions.begin(LOGIN);
        assertTrue(sessions.use(used).isPresent());
        for (int i = 1; i < Sessions.MAX_SESSIONS; i++) {
            sessions.begin(LOGIN);
        }
        assertTrue(sessions.use(used).isPresent());
        assertFalse(sessions.use(unused).isPresent());
    }

    @Test
    void aLoginDoesNotPrintItsSecret() {
        assertFalse(LOGIN.toString().contains("secret"), LOGIN::toString);
    }
}
