package io.barnabas.broker.network.tls;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;

import io.barnabas.broker.config.TlsListener;
import io.barnabas.broker.config.TlsMaterial;
import io.barnabas.broker.testing.TestAuthority;
import io.barnabas.broker.testing.TestAuthority.Format;
import io.netty.buffer.Unpooled;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Which first bytes of a connection get the JDK's engine. They come from strangers. */
@Tag("slow")
class CbcFallbackTest {
    private static final String CBC = "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384";

    private static TlsMaterial material;
    private static CbcFallback fallback;

    @BeforeAll
    static void issue(@TempDir Path folder) {
        var keys = new TestAuthority(folder).node("CN=node").keys(Format.INLINE);
        material = new TlsMaterial(TlsListener.allOf(TlsServer.config(keys)).get(0));
        fallback = new CbcFallback(material);
    }

    private static byte[] hello(String... suites) throws Exception {
        var engine = material.context().createSSLEngine();
        engine.setUseClientMode(true);
        engine.setEnabledCipherSuites(suites);
        var bytes = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), bytes);
        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    private static boolean needsJdk(byte[] bytes) {
        var buffer = Unpooled.wrappedBuffer(bytes);
        boolean needs = fallback.isNeededBy(buffer);
        assertEquals(bytes.length, buffer.readableBytes());
        return needs;
    }

    @Test
    void aClientWithAnySuiteOfBoringSslKeepsIt() throws Exception {
        assertTrue(needsJdk(hello(CBC)));
        assertFalse(needsJdk(hello(material.context().getDefaultSSLParameters().getCipherSuites())));
        assertFalse(needsJdk(hello(CBC, "TLS_AES_128_GCM_SHA256")));
        assertFalse(needsJdk(hello(CBC, "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256")));
    }

    @Test
    void aPartOfAListDecidesNothingAndDamageIsLeftToTheEngine() throws Exception {
        byte[] ordinary = hello(CBC, "TLS_AES_128_GCM_SHA256");
        var random = new Random(1);
        for (int length = 0; length <= ordinary.length; length++) {
            byte[] part = Arrays.copyOf(ordinary, length);
            assertFalse(needsJdk(part), "The first " + length + " bytes");
            for (int at = 0; at < length; at++) {
                byte[] damaged = part.clone();
                damaged[at] = (byte) random.nextInt();
                needsJdk(damaged);
            }
        }
    }
}
