package io.barnabas.broker.http.auth;

import java.util.Optional;

import org.jose4j.base64url.Base64Url;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class VisitorSessionsTest {
    private static final VisitorSessions.Login LOGIN =
            new VisitorSessions.Login(new VisitorCredentials("alice", "secret"), "PLAIN");

    private long nanos;
    private final VisitorSessions sessions = new VisitorSessions(() -> nanos);

    @Test
    void aSessionEndsWhenItIsIdleOrOld() {
        var idle = sessions.begin(LOGIN);
        var busy = sessions.begin(LOGIN);
        for (; nanos <= VisitorSessions.LONGEST_NANOS; nanos += VisitorSessions.IDLE_NANOS) {
            assertEquals(Optional.of(LOGIN), sessions.use(busy));
            if (nanos == 2 * VisitorSessions.IDLE_NANOS) {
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
        for (int i = 1; i < VisitorSessions.MAX_SESSIONS; i++) {
            sessions.begin(LOGIN);
        }
        assertTrue(sessions.use(used).isPresent());
        assertFalse(sessions.use(unused).isPresent());
    }

    @Test
    void aUserWithManyLoginsEndsOnlyItsOwnSessions() {
        var ofAlice = sessions.begin(LOGIN);
        var ofCarol = sessions.begin(byToken("carol", 0));
        for (int i = 0; i < 2 * VisitorSessions.MAX_SESSIONS; i++) {
            sessions.begin(new VisitorSessions.Login(new VisitorCredentials("bob", "secret"), "PLAIN"));
            sessions.begin(byToken("dave", i));
        }
        assertTrue(sessions.use(ofAlice).isPresent());
        assertTrue(sessions.use(ofCarol).isPresent());
    }

    private static VisitorSessions.Login byToken(String subject, int number) {
        var claims = Base64Url.encodeUtf8ByteRepresentation("{\"sub\":\"" + subject + "\",\"jti\":" + number + "}");
        return new VisitorSessions.Login(
                new VisitorCredentials(null, "header." + claims + ".signature"), PageListener.BY_TOKEN);
    }

    @Test
    void aTokenWithoutASubjectHasAHolderToo() {
        assertEquals("", new VisitorCredentials(null, "opaque").holder());
        assertEquals("", new VisitorCredentials(null, "a.!.c").holder());
    }

    @Test
    void aLoginDoesNotPrintItsSecret() {
        assertFalse(LOGIN.toString().contains("secret"), LOGIN::toString);
    }
}
