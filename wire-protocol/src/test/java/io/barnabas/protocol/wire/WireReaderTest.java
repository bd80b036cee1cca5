package io.barnabas.protocol.wire;

import java.nio.ByteBuffer;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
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

    @ParameterizedTest
    @ValueSource(strings = {"app", "apq", "bpp", "ap", "apps", "", "äp", "Ã¤p"})
    void anExpectedStringChangesNothingThatIsRead(String expected) {
        for (var text : List.of("app", "äp", "")) {
            var writer = new WireWriter();
            writer.string(text, false);
            var reader = new WireReader(writer.toByteBuffer());
            reader.expect(expected);
            assertEquals(text, reader.string(false));
            assertEquals(0, reader.remaining());
        }
    }

    @Test
    void anExpectedStringIsNotCopied() {
        var buffer = ByteBuffer.wrap(new byte[] {9, 0, 2, 'i', 'd'}).position(1);
        var reader = WireReader.consuming(buffer, Long.MAX_VALUE);
        reader.expect("id");
        assertSame("id", reader.string(false));
        assertEquals(0, buffer.remaining());
    }
}
