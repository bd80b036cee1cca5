package io.barnabas.storage.journal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.CRC32C;

import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.record.RecordBatch;

/**
 * One entry of a journal: either batches that were appended to a partition, with their offsets, or the offset that a
 * partition was truncated to.
 *
 * <p>Format, big-endian: size int32 of what follows · CRC-32C int32 of the entry from the topic id on, mixed with the
 * sequence · sequence int64 of the file · topic id 2 × int64 · partition int32 · cut offset int64, −1 for none · topic
 * int16 length, UTF-8 · batches. When a file is used again, the sequence distinguishes new entries from old ones.
 *
 * @param cutOffset earlier entries of the partition are void at and above this offset; {@link #NO_CUT} if there are
 *     batches
 */
record JournalEntry(TopicIdPartition partition, long cutOffset, ByteBuffer batches) {
    static final long NO_CUT = -1;

    /** Size of the first fields of an entry: its length, its checksum and the sequence of the file. */
    static final int START_BYTES = 16;

    /** Size of the fields before the name of the topic. */
    static final int TOPIC_AT = 46;

    /** The size of a head with the longest name of a topic. */
    static final int MAX_HEAD_BYTES = TOPIC_AT + 249;

    private static final int SIZE_BYTES = Integer.BYTES;
    private static final int CRC_AT = 4;
    private static final int SEQUENCE_AT = 8;
    private static final int TOPIC_ID_AT = 16;
    private static final int PARTITION_AT = 32;
    private static final int CUT_AT = 36;
    private static final int TOPIC_SIZE_AT = 44;

    /** The part of an entry before the batches. {@link #seal} fills in the sequence and the checksum. */
    static ByteBuffer head(TopicIdPartition partition, long cutOffset, int batchesBytes) {
        byte[] topic = partition.topic().getBytes(StandardCharsets.UTF_8);
        var head = ByteBuffer.allocate(TOPIC_AT + topic.length);
        head.putInt(head.capacity() - SIZE_BYTES + batchesBytes);
        head.position(TOPIC_ID_AT);
        head.putLong(partition.topicId().mostSignificantBits())
                .putLong(partition.topicId().leastSignificantBits())
                .putInt(partition.partition())
                .putLong(cutOffset)
                .putShort((short) topic.length)
                .put(topic);
        return head.flip();
    }

    /** The checksum of a head and its batches, before the sequence is mixed in. */
    static int crc(ByteBuffer head, List<ByteBuffer> batches) {
        var crc = new CRC32C();
        crc.update(head.duplicate().position(TOPIC_ID_AT));
        batches.forEach(batch -> crc.update(batch.duplicate()));
        return (int) crc.getValue();
    }

    /** Writes the file's sequence and the final checksum into a head. */
    static void seal(ByteBuffer head, int crc, long sequence) {
        head.putInt(CRC_AT, mixed(crc, sequence)).putLong(SEQUENCE_AT, sequence);
    }

    private static int mixed(int crc, long sequence) {
        return crc ^ Long.hashCode(sequence);
    }

    /** Size of the entry that begins with these bytes; 0 if they do not begin an entry with this sequence. */
    static int sizeBytes(ByteBuffer start, long sequence) {
        int rest = start.getInt(0);
        return start.getLong(SEQUENCE_AT) == sequence
                        && rest >= TOPIC_AT - SIZE_BYTES
                        && rest < Integer.MAX_VALUE - SIZE_BYTES
                ? SIZE_BYTES + rest
                : 0;
    }

    static long sequence(ByteBuffer start) {
        return start.getLong(SEQUENCE_AT);
    }

    /** A quick test of whether an entry with batches may begin at a position, which has {@link #TOPIC_AT} bytes. */
    static boolean mayHaveBatches(ByteBuffer bytes, int at) {
        if (bytes.getLong(at + CUT_AT) != NO_CUT) {
            return false;
        }
        int topicBytes = bytes.getShort(at + TOPIC_SIZE_AT);
        // No journal begins 2^32 files.
        return topicBytes > 0
                && bytes.getInt(at + SEQUENCE_AT) == 0
                && bytes.getInt(at) >= TOPIC_AT - SIZE_BYTES + topicBytes + RecordBatch.HEADER_SIZE_BYTES;
    }

    /** The partition that a head names, whichever of its fields have changed. */
    static TopicIdPartition partitionInDamagedHead(ByteBuffer head) {
        return partition(head, Math.min(Short.toUnsignedInt(head.getShort(TOPIC_SIZE_AT)), head.limit() - TOPIC_AT));
    }

    /** Reads an entry. Returns null if the bytes are not a valid entry with this sequence. */
    static JournalEntry read(ByteBuffer bytes, long sequence) {
        return bytes.remaining() < TOPIC_AT || sequence(bytes) != sequence
                ? null
                : readIgnoringSequenceField(bytes, sequence);
    }

    /** Like {@link #read}, but only the checksum must confirm the sequence. */
    static JournalEntry readIgnoringSequenceField(ByteBuffer bytes, long sequence) {
        if (bytes.remaining() < TOPIC_AT) {
            return null;
        }
        var crc = new CRC32C();
        crc.update(bytes.duplicate().position(TOPIC_ID_AT));
        if (bytes.getInt(CRC_AT) != mixed((int) crc.getValue(), sequence)) {
            return null;
        }
        int topicBytes = bytes.getShort(TOPIC_SIZE_AT);
        return topicBytes < 0 || topicBytes > bytes.limit() - TOPIC_AT
                ? null
                : new JournalEntry(
                        partition(bytes, topicBytes),
                        bytes.getLong(CUT_AT),
                        bytes.position(TOPIC_AT + topicBytes).slice());
    }

    private static TopicIdPartition partition(ByteBuffer head, int topicBytes) {
        byte[] topic = new byte[topicBytes];
        head.get(TOPIC_AT, topic);
        return new TopicIdPartition(
                new Uuid(head.getLong(TOPIC_ID_AT), head.getLong(TOPIC_ID_AT + Long.BYTES)),
                new String(topic, StandardCharsets.UTF_8),
                head.getInt(PARTITION_AT));
    }
}
