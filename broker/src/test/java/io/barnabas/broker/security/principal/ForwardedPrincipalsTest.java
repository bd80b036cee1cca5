package io.barnabas.broker.security.principal;

import java.util.concurrent.CompletableFuture;

import io.barnabas.broker.request.ClientPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A broker's listener has a principal builder, and the controller's has none. */
class ForwardedPrincipalsTest {
    private static final ClientPrincipal STATED = new ClientPrincipal("Team:shop", ClientPrincipal.Proof.CREDENTIALS);

    @Test
    void kafkasDefaultFormatIsUnderstood() {
        assertEquals(STATED, read(inDefaultFormat("shop")).join());
    }

    @Test
    void anythingElseIsRefused() {
        assertTrue(read(inDefaultFormat("bank")).isCompletedExceptionally());
        assertTrue(read("shop,interns".getBytes(UTF_8)).isCompletedExceptionally());
        assertTrue(read(new byte[0]).isCompletedExceptionally());
    }

    private static byte[] inDefaultFormat(String name) {
        return new DefaultKafkaPrincipalBuilder(null, null).serialize(new KafkaPrincipal("Team", name));
    }

    private static CompletableFuture<ClientPrincipal> read(byte[] bytes) {
        return ForwardedPrincipals.NONE.read("CONTROLLER", STATED, bytes).toCompletableFuture();
    }
}
