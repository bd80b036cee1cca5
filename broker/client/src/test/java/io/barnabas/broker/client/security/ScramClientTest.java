package io.barnabas.broker.client.security;

import java.io.IOException;

import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The example of RFC 7677, and what a false broker could make of it. */
class ScramClientTest {
    private static final String NONCE = "rOprNGfwEbeRWgbNEkqO";
    private static final String BOTH_NONCES = NONCE + "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
    private static final String SALT = "W22ZaJ0SNY7soEsUEjb6gQ==";
    private static final String CHALLENGE = "r=" + BOTH_NONCES + ",s=" + SALT + ",i=4096";

    private static ClientMechanism.Dialog begun() throws IOException {
        var dialog = new ScramClient(ScramAlgorithm.SHA_256, "user", "pencil", false, () -> NONCE).begin("host");
        assertEquals("n,,n=user,r=" + NONCE, respond(dialog, ""));
        return dialog;
    }

    private static String respond(ClientMechanism.Dialog dialog, String challenge) throws IOException {
        var response = dialog.respond(challenge.getBytes(UTF_8));
        return response == null ? null : new String(response, UTF_8);
    }

    private static void refuses(ClientMechanism.Dialog dialog, String challenge, String why) {
        var message = assertThrows(IOException.class, () -> respond(dialog, challenge))
                .getMessage();
        assertTrue(message.contains(why), message);
    }

    @Test
    void theExampleOfTheRfcLogsIn() throws IOException {
        var dialog = begun();
        assertEquals(
                "c=biws,r=" + BOTH_NONCES + ",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=",
                respond(dialog, CHALLENGE));
        assertNull(respond(dialog, "v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="));
    }

    @Test
    void aBrokerThatDoesNotKnowThePasswordIsRefused() throws IOException {
        for (var last : new String[] {"v=7rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=", "", "v=", "e=other-error"}) {
            var dialog = begun();
            respond(dialog, CHALLENGE);
            refuses(dialog, last, "did not prove");
        }
    }

    @Test
    void iterationsAreBoundedBothWays() throws IOException {
        refuses(begun(), CHALLENGE.replace("4096", "4095"), "4095 iterations");
        refuses(begun(), CHALLENGE.replace("4096", "999999999"), "999999999 iterations");
    }

    @Test
    void aChallengeMustExtendTheClientsNonce() throws IOException {
        refuses(begun(), CHALLENGE.replace(NONCE, "other"), "another login");
        refuses(begun(), CHALLENGE.replace(BOTH_NONCES, NONCE), "another login");
    }

    @Test
    void aMalformedChallengeIsRefused() throws IOException {
        for (var challenge : new String[] {
            "",
            "m=new," + CHALLENGE,
            CHALLENGE.replace(SALT, ""),
            CHALLENGE.replace(SALT, "A"),
            CHALLENGE + ",x".repeat(9_000)
        }) {
            refuses(begun(), challenge, "form of SCRAM");
        }
    }

    @Test
    void namesAreEscapedAndTokensAnnounced() throws IOException {
        var dialog = new ScramClient(ScramAlgorithm.SHA_512, "a=b,c", "hmac", true, () -> NONCE).begin("host");
        assertEquals("n,,n=a=3Db=2Cc,r=" + NONCE + ",tokenauth=true", respond(dialog, ""));
    }
}
