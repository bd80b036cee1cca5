package io.barnabas.protocol.wire;

import java.nio.ByteBuffer;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class WireReaderTest {
    private static WireReader ofInvalidBytes(int count, boolean direct) {
        var buffer = direct ? ByteBuffer.allocateDirect(2 + count) : ByteBuffer.allocate(2 + count);
        buffer.putShort((short) count);
        while (buffer.hasRemaining()) {
            buffer.put((byte) 0xff);
        }
        return new WireReader(buffer.flip());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStringThatWasReadCanBeWritten(boolean direct) {
        var writer = new WireWriter();
        writer.string(ofInvalidBytes(10_922, direct).string(false), false);
        assertEquals(2 + 3 * 10_922, writer.sizeBytes());
        var tooLong = ofInvalidBytes(10_923, direct);
        assertThrows(MalformedMessageException.class, () -> tooLong.string(false));
    }
}
