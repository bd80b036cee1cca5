package io.barnabas.broker.tool.mirror.check;

import java.util.List;
import java.util.stream.IntStream;

import io.barnabas.protocol.TopicPartition;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class FirstDifferencesTest {
    private final FirstDifferences kept = new FirstDifferences();

    private static CopyDifference at(int partition, long offset) {
        return CopyDifference.at(new TopicPartition("t", partition), offset, "It differs.");
    }

    @Test
    void keepsTheFirstRecordOfEachPartitionAndAllElse() {
        var one = CopyDifference.of("t", "A config.");
        var other = CopyDifference.of("t", "Another config.");
        List.of(at(1, 9), at(0, 5), other, at(1, 3), at(0, 7), one).forEach(kept::add);
        assertEquals(List.of(one, other, at(0, 5), at(1, 3)), kept.all());
    }

    @Test
    void endsAtItsLimit() {
        for (int partition = 2 * FirstDifferences.MOST; partition >= 0; partition--) {
            kept.add(at(partition, 1));
        }
        assertEquals(
                IntStream.range(0, FirstDifferences.MOST)
                        .mapToObj(index -> at(index, 1))
                        .toList(),
                kept.all());
        assertFalse(kept.wouldBeFirst(new TopicPartition("t", FirstDifferences.MOST), 0));
        assertTrue(kept.wouldBeFirst(new TopicPartition("t", 7), 0));
    }
}
