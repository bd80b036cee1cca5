package io.barnabas.broker.client.producer;

import java.nio.ByteBuffer;
import java.util.Random;

import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class KeyHashTest {
    @Test
    void keysHaveTheSamePartitionsAsInKafka() {
        var random = new Random(1);
        for (int length = 0; length < 50; length++) {
            byte[] key = new byte[length];
            random.nextBytes(key);
            assertEquals(Utils.murmur2(key), KeyHash.murmur2(ByteBuffer.wrap(key)), "length " + length);
            assertEquals(Utils.toPositive(Utils.murmur2(key)) % 7, KeyHash.partition(ByteBuffer.wrap(key), 7));
        }
    }
}
