package io.barnabas.storage.recovery;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.checkpoint.CleanShutdown;
import io.barnabas.storage.epoch.EpochStart;
import io.barnabas.storage.file.Disk;
import io.barnabas.storage.file.FileStamp;
import io.barnabas.storage.index.TimeIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file with the {@link LogSummary} of each log in a directory. It only saves time: a log without a valid entry is read
 * from its own files. Format: int32 CRC-32C of the rest, int16 version, the stamp of the shutdown's marker, and the entries.
 */
public final class ShutdownSummary {
    private static final Logger LOG = LoggerFactory.getLogger(ShutdownSummary.class);
    private static final short VERSION = 0;
    private static final int MAX_EPOCHS = 100;
    private static final int MAX_ENTRY_BYTES = 2_048;
    private static final int MAX_FILE_BYTES = 64 << 20;

    private final Disk disk;
    private final FileStamp marker;
    private final Map<TopicPartition, LogSummary> logs;

    private ShutdownSummary(Disk disk, FileStamp marker, Map<TopicPartition, LogSummary> logs) {
        this.disk = disk;
        this.marker = marker;
        this.logs = logs;
    }

    /**
     * Empty unless the file is whole, and was written for the very marker that the directory has now.
     *
     * @param partitions how many the directory has, which limits the size of the file
     */
    public static Optional<ShutdownSummary> read(Disk disk, Path logDirectory, int partitions) {
        var file = logDirectory.resolve(CleanShutdown.SUMMARY_FILE);
        try {
            if (!disk.exists(file)
                    || disk.sizeBytes(file) > Math.min(MAX_FILE_BYTES, (long) partitions * MAX_ENTRY_BYTES)) {
                return Optional.empty();
            }
            var in = ByteBuffer.wrap(disk.readAll(file));
            if (in.getInt() == checksum(in.array()) && in.getShort() == VERSION) {
                return disk.stamp(logDirectory.resolve(CleanShutdown.FILE))
                        .filter(readStamp(in)::equals)
                        .map(marker -> new ShutdownSummary(disk, marker, readEntries(in, partitions)));
            }
        } catch (IOException | BufferUnderflowException e) {
            LOG.debug("Cannot read {}", file, e);
        }
        LOG.info("{} is not usable, so each log is read from its own files", file);
        return Optional.empty();
    }

    /** Returns the summary of a log, once, if its files have not changed. Thread-safe. */
    public Optional<LogSummary> take(TopicPartition partition, Path directory) {
        return Optional.ofNullable(logs.remove(partition)).filter(log -> log.fits(disk, directory, marker));
    }

    private static Map<TopicPartition, LogSummary> readEntries(ByteBuffer in, int expected) {
        var logs = new ConcurrentHashMap<TopicPartition, LogSummary>(expected);
        // The logs keep their topic id, so those of a topic share the object.
        var ids = new HashMap<Uuid, Uuid>();
        while (in.hasRemaining()) {
            var topic = new byte[Short.toUnsignedInt(in.getShort())];
            in.get(topic);
            var partition = new TopicPartition(new String(topic, StandardCharsets.UTF_8), in.getInt());
            var topicId = ids.computeIfAbsent(new Uuid(in.getLong(), in.getLong()), id -> id);
            logs.put(partition, readLog(in, topicId));
        }
        return logs;
    }

    private static LogSummary readLog(ByteBuffer in, Uuid topicId) {
        var records = readStamp(in);
        long baseOffset = in.getLong();
        long nextOffset = in.getLong();
        int offsetEntries = in.getInt();
        int timeEntries = in.getInt();
        var maxTimestamp = new TimeIndex.Entry(in.getLong(), in.getLong());
        boolean hasProducers = in.get() != 0;
        var epochs = new ArrayList<EpochStart>(1);
        for (int left = in.get(); left > 0; left--) {
            epochs.add(new EpochStart(in.getInt(), in.getLong()));
        }
        return new LogSummary(
                baseOffset,
                records,
                offsetEntries,
                timeEntries,
                maxTimestamp,
                nextOffset,
                topicId,
                hasProducers,
                epochs);
    }

    private static FileStamp readStamp(ByteBuffer in) {
        return new FileStamp(in.getLong(), in.getLong(), in.getLong());
    }

    private static int checksum(byte[] file) {
        var crc = new CRC32C();
        crc.update(file, Integer.BYTES, file.length - Integer.BYTES);
        return (int) crc.getValue();
    }

    /** Collects the entries of a file. For one thread. */
    public static final class SummaryWriter {
        private final ByteArrayOutputStream content = new ByteArrayOutputStream();
        private final ByteBuffer out = ByteBuffer.allocate(MAX_ENTRY_BYTES);

        public SummaryWriter(FileStamp marker) {
            out.putInt(0).putShort(VERSION);
            put(marker);
            drain();
        }

        /** Leaves the log out if it exceeds a limit. */
        public void add(TopicPartition partition, LogSummary log) {
            if (log.epochs().size() > MAX_EPOCHS || content.size() > MAX_FILE_BYTES - MAX_ENTRY_BYTES) {
                return;
            }
            var topic = partition.topic().getBytes(StandardCharsets.UTF_8);
            out.putShort((short) topic.length).put(topic).putInt(partition.partition());
            out.putLong(log.topicId().mostSignificantBits())
                    .putLong(log.topicId().leastSignificantBits());
            put(log.records());
            out.putLong(log.baseOffset()).putLong(log.nextOffset());
            out.putInt(log.offsetEntries()).putInt(log.timeEntries());
            out.putLong(log.maxTimestamp().timestampMs())
                    .putLong(log.maxTimestamp().offset());
            out.put((byte) (log.hasProducers() ? 1 : 0)).put((byte) log.epochs().size());
            log.epochs().forEach(start -> out.putInt(start.epoch()).putLong(start.offset()));
            drain();
        }

        private void put(FileStamp stamp) {
            out.putLong(stamp.inode()).putLong(stamp.changedNanos()).putLong(stamp.sizeBytes());
        }

        private void drain() {
            content.write(out.array(), 0, out.position());
            out.clear();
        }

        /** Does not force the file, because the checksum reveals a torn one. */
        public void writeTo(Disk disk, Path logDirectory) throws IOException {
            var bytes = content.toByteArray();
            ByteBuffer.wrap(bytes).putInt(checksum(bytes));
            disk.write(logDirectory.resolve(CleanShutdown.SUMMARY_FILE), bytes);
        }
    }
}
