package io.barnabas.broker.shard;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

import io.barnabas.broker.coordinator.StateOwners;
import io.barnabas.protocol.record.Header;

/** The record header in which a coordinator stores the owner of a record. Kafka and older releases ignore it. */
final class OwnerHeader {
    private static final ByteBuffer KEY = ByteBuffer.wrap("user".getBytes(StandardCharsets.UTF_8));

    private OwnerHeader() {}

    static List<Header> of(int owner) {
        return owner == StateOwners.ANONYMOUS
                ? List.of()
                : List.of(new Header(
                        KEY.duplicate(), ByteBuffer.allocate(Integer.BYTES).putInt(0, owner)));
    }

    static int ownerIn(List<Header> headers) {
        for (var header : headers) {
            var value = header.value();
            if (KEY.equals(header.key()) && value != null && value.remaining() == Integer.BYTES) {
                return value.getInt(value.position());
            }
        }
        return StateOwners.ANONYMOUS;
    }
}
