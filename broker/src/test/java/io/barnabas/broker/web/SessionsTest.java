package io.barnabas.broker.web;

import java.util.Optional;

import org.jose4j.base64url.Base64Url;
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
    void aUserWithManyLoginsEndsOnlyItsOwnSessions() {
        var ofAlice = sessions.begin(LOGIN);
        var ofCarol = sessions.begin(byToken("carol", 0));
        for (int i = 0; i < 2 * Sessions.MAX_SESSIONS; i++) {
            sessions.begin(new Sessions.Login(new Credentials("bob", "secret"), "PLAIN"));
            sessions.begin(byToken("dave", i));
        }
        assertTrue(sessions.use(ofAlice).isPresent());
        assertTrue(sessions.use(ofCarol).isPresent());
    }

    private static Sessions.Login byToken(String subject, int number) {
        var claims = Base64Url.encodeUtf8ByteRepresentation("{\"sub\":\"" + subject + "\",\"jti\":" + number + "}");
        return new Sessions.Login(new Credentials(null, "header." + claims + ".signature"), PageListener.BY_TOKEN);
    }

    @Test
    void aTokenWithoutASubjectHasAHolderToo() {
        assertEquals("", new Credentials(null, "opaque").holder());
        assertEquals("", new Credentials(null, "a.!.c").holder());
    }

    @Test
    void aLoginDoesNotPrintItsSecret() {
        assertFalse(LOGIN.toString().contains("secret"), LOGIN::toString);
    }
}
