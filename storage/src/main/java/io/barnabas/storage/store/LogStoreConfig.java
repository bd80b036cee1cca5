package io.barnabas.storage.store;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.producer.ProducerSettings;
import io.barnabas.storage.runtime.DaemonThreads;
import io.barnabas.storage.runtime.Threads;

/** The configuration of a {@link LogStore}. Immutable; made by a {@link #builder}. */
public final class LogStoreConfig {
    public static final int DEFAULT_MAX_OPEN_FILES = 4096;
    public static final long DEFAULT_JOURNAL_FILE_BYTES = 64 << 20;

    /** Nobody changes this builder after {@link Builder#build}. */
    private final Builder parts;

    private LogStoreConfig(Builder parts) {
        this.parts = parts;
    }

    /**
     * Starts a configuration. By default all partitions that are found belong to this node, and no disk space is
     * reserved.
     *
     * @param logDirs {@code log.dirs}, at least one
     * @param nodeId must be the {@code node.id} in the meta.properties of each directory
     * @param clusterId must be the {@code cluster.id} in the meta.properties of each directory
     */
    public static Builder builder(List<Path> logDirs, int nodeId, String clusterId) {
        if (logDirs.isEmpty()) {
            throw new IllegalArgumentException("log.dirs must name at least one directory");
        }
        return new Builder(List.copyOf(logDirs), nodeId, clusterId);
    }

    public List<Path> logDirs() {
        return parts.logDirs;
    }

    public int nodeId() {
        return parts.nodeId;
    }

    public String clusterId() {
        return parts.clusterId;
    }

    public int recoveryThreadsPerDir() {
        return parts.recoveryThreadsPerDir;
    }

    /**
     * From so many changed logs in a directory on, a stop syncs the file system, which waits for other programs too.
     * From so many logs on, it writes their summary.
     */
    int bulkFlushLogs() {
        return parts.bulkFlushLogs;
    }

    public int maxOpenFiles() {
        return parts.maxOpenFiles;
    }

    public Function<String, LogConfig> topicConfig() {
        return parts.topicConfig;
    }

    public ProducerSettings producerSettings() {
        return parts.producerSettings;
    }

    public Predicate<TopicPartition> held() {
        return parts.held;
    }

    public Predicate<String> compacted() {
        return parts.compacted;
    }

    public Function<TopicPartition, Uuid> recordedTopicId() {
        return parts.recordedTopicId;
    }

    public BiPredicate<TopicPartition, LogDirectory> recordedIn() {
        return parts.recordedIn;
    }

    Function<Path, Optional<String>> pageCacheId() {
        return parts.pageCacheId;
    }

    public long journalFileBytes() {
        return parts.journalFileBytes;
    }

    public long minFreeBytes() {
        return parts.minFreeBytes;
    }

    public Set<Path> indispensable() {
        return parts.indispensable;
    }

    public Threads threads() {
        return parts.threads;
    }

    public Supplier<Uuid> ids() {
        return parts.ids;
    }

    public Runnable whenAllOffline() {
        return parts.whenAllOffline;
    }

    /** Sets single fields of the configuration. Not to be used after {@link #build}. */
    public static final class Builder {
        private final List<Path> logDirs;
        private final int nodeId;
        private final String clusterId;
        private int recoveryThreadsPerDir = 1;
        private int bulkFlushLogs = 1_000;
        private int maxOpenFiles = DEFAULT_MAX_OPEN_FILES;
        private Function<String, LogConfig> topicConfig = topic -> LogConfig.DEFAULTS;
        private ProducerSettings producerSettings = ProducerSettings.DEFAULT;
        private Predicate<TopicPartition> held = partition -> true;
        private Predicate<String> compacted = topic -> topicConfig.apply(topic).compact();
        private Function<TopicPartition, Uuid> recordedTopicId = partition -> Uuid.ZERO;
        private BiPredicate<TopicPartition, LogDirectory> recordedIn = (partition, directory) -> false;
        private Function<Path, Optional<String>> pageCacheId = directory -> Optional.empty();
        private long journalFileBytes = DEFAULT_JOURNAL_FILE_BYTES;
        private long minFreeBytes;
        private Set<Path> indispensable = Set.of();
        private Runnable whenAllOffline = () -> {};
        private Threads threads = DaemonThreads::new;
        private Supplier<Uuid> ids = Uuid::random;

        private Builder(List<Path> logDirs, int nodeId, String clusterId) {
            this.logDirs = logDirs;
            this.nodeId = nodeId;
            this.clusterId = clusterId;
        }

        /** {@code num.recovery.threads.per.data.dir}: threads that load and close logs, at least 1. */
        public Builder recoveryThreadsPerDir(int threads) {
            recoveryThreadsPerDir = threads;
            return this;
        }

        Builder bulkFlushLogs(int logs) {
            bulkFlushLogs = logs;
            return this;
        }

        /** Maximum number of segment files that stay open while nobody reads or writes them. */
        public Builder maxOpenFiles(int files) {
            maxOpenFiles = files;
            return this;
        }

        /** Configuration of a topic by name, for the logs found at start. */
        public Builder topicConfig(Function<String, LogConfig> configs) {
            topicConfig = configs;
            return this;
        }

        /** {@code producer.id.expiration.ms} and whether transactions are verified. */
        public Builder producerSettings(ProducerSettings settings) {
            producerSettings = settings;
            return this;
        }

        /**
         * Whether the cluster metadata assigns a partition to this node. The store asks this only for directories that
         * have files but no {@code partition.metadata}, and leaves them alone if the answer is no. The call may wait
         * for the metadata.
         */
        public Builder held(Predicate<TopicPartition> isHeld) {
            held = isHeld;
            return this;
        }

        /**
         * Whether a topic is compacted, according to the cluster metadata. The store asks this only if offsets are
         * missing in a log, which means a loss in a topic that is not compacted. The call may wait for the metadata. By
         * default {@link #topicConfig} gives the answer.
         */
        public Builder compacted(Predicate<String> isCompacted) {
            compacted = isCompacted;
            return this;
        }

        /**
         * The topic id of a partition in the cluster metadata; {@link Uuid#ZERO} if the metadata does not have the
         * topic. The store asks this only if it finds two logs of a partition, or journal entries of two topics with
         * the same name. The call may wait for the metadata.
         */
        public Builder recordedTopicId(Function<TopicPartition, Uuid> topicId) {
            recordedTopicId = topicId;
            return this;
        }

        /**
         * Whether the cluster metadata places a partition of this node in a log directory. The store asks this only if
         * two directories have the partition. The call may wait for the metadata.
         */
        public Builder recordedIn(BiPredicate<TopicPartition, LogDirectory> isRecorded) {
            recordedIn = isRecorded;
            return this;
        }

        /** What the boot marker of a log directory says if its page cache has survived the last process. */
        public Builder pageCacheId(Function<Path, Optional<String>> id) {
            pageCacheId = id;
            return this;
        }

        /**
         * Size of a journal file. A log directory has at most eight of them, and none if no topic uses
         * {@code durability=fsync}.
         */
        public Builder journalFileBytes(long bytes) {
            journalFileBytes = bytes;
            return this;
        }

        /** {@code log.dir.min.free.bytes}, see {@link io.barnabas.storage.dir.Reserve}. */
        public Builder minFreeBytes(long bytes) {
            minFreeBytes = bytes;
            return this;
        }

        /** Log directories that the node needs to run, such as the one with its cluster metadata. */
        public Builder indispensable(Set<Path> directories) {
            indispensable = Set.copyOf(directories);
            return this;
        }

        /**
         * Called when the last log directory or an indispensable one has failed, on the thread whose disk operation
         * failed. The action should end the process, because the node cannot continue.
         */
        public Builder whenAllOffline(Runnable action) {
            whenAllOffline = action;
            return this;
        }

        /** Creates the threads that flush logs for the journal and log the progress of a recovery. */
        public Builder threads(Threads creator) {
            threads = creator;
            return this;
        }

        /** Creates random ids, for unique file names. */
        public Builder ids(Supplier<Uuid> creator) {
            ids = creator;
            return this;
        }

        public LogStoreConfig build() {
            return new LogStoreConfig(this);
        }
    }
}
