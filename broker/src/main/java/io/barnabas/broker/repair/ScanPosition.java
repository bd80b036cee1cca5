package io.barnabas.broker.repair;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.checkpoint.CheckpointText;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.file.OwnFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How far the scan of a log directory is. It is kept in a file there, which is not synced: without it, a new pass begins.
 *
 * @param beganMs when the last pass began; 0 before the first
 * @param endedMs when a pass last ended; 0 before that
 * @param log where the pass is; null if it has ended
 */
record ScanPosition(long beganMs, long endedMs, TopicPartition log, long offset) {
    static final ScanPosition NONE = new ScanPosition(0, 0, null, 0);

    /** The order of a pass. */
    static final Comparator<TopicPartition> ORDER =
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

    private static final Logger LOG = LoggerFactory.getLogger(ScanPosition.class);
    private static final String FILE = OwnFile.SCAN.fileName();
    private static final int FIELDS = 5;
    private static final String NO_LOG = ". -1";

    static ScanPosition read(LogDirectory directory) {
        var file = directory.path().resolve(FILE);
        try {
            var lines = CheckpointText.read(directory.disk(), file, FIELDS);
            if (lines.isEmpty()) {
                return NONE;
            }
            var fields = lines.get(0);
            int partition = (int) CheckpointText.number(file, fields[3]);
            return new ScanPosition(
                    CheckpointText.number(file, fields[0]),
                    CheckpointText.number(file, fields[1]),
                    partition < 0 ? null : new TopicPartition(fields[2], partition),
                    CheckpointText.number(file, fields[4]));
        } catch (IOException e) {
            LOG.debug("The scan of {} begins anew", directory, e);
            return NONE;
        }
    }

    void write(LogDirectory directory) {
        var line = beganMs + " " + endedMs + " " + (log == null ? NO_LOG : log.topic() + " " + log.partition()) + " "
                + offset;
        try {
            directory.disk().write(directory.path().resolve(FILE), CheckpointText.content(List.of(line)));
        } catch (IOException e) {
            LOG.debug("After a restart, the scan of {} repeats some work", directory, e);
        }
    }
}
