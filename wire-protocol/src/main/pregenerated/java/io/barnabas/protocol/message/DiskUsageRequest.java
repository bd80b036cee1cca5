package io.barnabas.protocol.message;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntConsumer;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.Message;
import io.barnabas.protocol.wire.RecordBytes;
import io.barnabas.protocol.wire.WireReader;
import io.barnabas.protocol.wire.WireWriter;

/** API 1007 · DiskUsageRequest · v0–0. Generated from Kafka's schema; not thread-safe. */
public final class DiskUsageRequest implements ApiMessage {
    public static final short API_KEY = 1007;
    public static final short LOWEST_VERSION = 0;
    public static final short HIGHEST_VERSION = 0;
    /** Short.MAX_VALUE if no version is flexible. */
    public static final short FIRST_FLEXIBLE_VERSION = 0;

    private int brokerId;
    private long brokerEpoch;
    private List<LogDirUsage> logDirs;

    /** Creates an instance whose fields have the defaults of the schema. */
    public DiskUsageRequest() {
        this.brokerId = 0;
        this.brokerEpoch = 0L;
        this.logDirs = new ArrayList<>();
    }

    private DiskUsageRequest(WireReader reader, short version) {
        this.brokerId = reader.int32();
        this.brokerEpoch = reader.int64();
        {
            int length = reader.arrayLength(true);
            List<LogDirUsage> items = new ArrayList<>(length);
            for (int i = 0; i < length; i++) {
                items.add(new LogDirUsage(reader, version));
            }
            this.logDirs = items;
        }
        reader.skipTaggedFields();
    }

    /** Throws MalformedMessageException if the bytes are not such a message. */
    public static DiskUsageRequest read(WireReader reader, short version) {
        return new DiskUsageRequest(reader, version);
    }

    /** Throws IllegalStateException if a field is set that this version does not have. */
    @Override
    public void write(WireWriter writer, short version) {
        writer.int32(this.brokerId);
        writer.int64(this.brokerEpoch);
        writer.arrayLength(this.logDirs.size(), true);
        for (int i = 0; i < this.logDirs.size(); i++) {
            this.logDirs.get(i).write(writer, version);
        }
        writer.unsignedVarint(0);
    }

    /** The sender. */
    public int brokerId() {
        return brokerId;
    }

    public DiskUsageRequest brokerId(int v) {
        this.brokerId = v;
        return this;
    }

    /** The epoch of the sender. */
    public long brokerEpoch() {
        return brokerEpoch;
    }

    public DiskUsageRequest brokerEpoch(long v) {
        this.brokerEpoch = v;
        return this;
    }

    /** The log directories that work. */
    public List<LogDirUsage> logDirs() {
        return logDirs;
    }

    public DiskUsageRequest logDirs(List<LogDirUsage> v) {
        this.logDirs = v;
        return this;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof DiskUsageRequest that
                && brokerId == that.brokerId
                && brokerEpoch == that.brokerEpoch
                && Objects.equals(logDirs, that.logDirs)
        ;
    }

    @Override
    public int hashCode() {
        int hash = 1;
        hash = 31 * hash + brokerId;
        hash = 31 * hash + Long.hashCode(brokerEpoch);
        hash = 31 * hash + Objects.hashCode(logDirs);
        return hash;
    }

    @Override
    public String toString() {
        return "DiskUsageRequest(" + "brokerId=" + brokerId + ", " + "brokerEpoch=" + brokerEpoch + ", " + "logDirs=" + logDirs + ")";
    }

    @Override
    public short lowestVersion() {
        return LOWEST_VERSION;
    }

    @Override
    public short highestVersion() {
        return HIGHEST_VERSION;
    }

    @Override
    public short apiKey() {
        return API_KEY;
    }

    public static final class ReplicaUsage {
        private int partition;
        private long sizeBytes;

        /** Creates an instance whose fields have the defaults of the schema. */
        public ReplicaUsage() {
            this.partition = 0;
            this.sizeBytes = 0L;
        }

        private ReplicaUsage(WireReader reader, short version) {
            this.partition = reader.int32();
            this.sizeBytes = reader.int64();
            reader.skipTaggedFields();
        }

        /** Throws MalformedMessageException if the bytes are not such a message. */
        public static ReplicaUsage read(WireReader reader, short version) {
            return new ReplicaUsage(reader, version);
        }

        /** Throws IllegalStateException if a field is set that this version does not have. */
        public void write(WireWriter writer, short version) {
            writer.int32(this.partition);
            writer.int64(this.sizeBytes);
            writer.unsignedVarint(0);
        }

        /** The index of the partition. */
        public int partition() {
            return partition;
        }

        public ReplicaUsage partition(int v) {
            this.partition = v;
            return this;
        }

        /** The size of the log. */
        public long sizeBytes() {
            return sizeBytes;
        }

        public ReplicaUsage sizeBytes(long v) {
            this.sizeBytes = v;
            return this;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof ReplicaUsage that
                    && partition == that.partition
                    && sizeBytes == that.sizeBytes
            ;
        }

        @Override
        public int hashCode() {
            int hash = 1;
            hash = 31 * hash + partition;
            hash = 31 * hash + Long.hashCode(sizeBytes);
            return hash;
        }

        @Override
        public String toString() {
            return "ReplicaUsage(" + "partition=" + partition + ", " + "sizeBytes=" + sizeBytes + ")";
        }
    }

    public static final class TopicUsage {
        private String name;
        private List<ReplicaUsage> replicas;

        /** Creates an instance whose fields have the defaults of the schema. */
        public TopicUsage() {
            this.name = "";
            this.replicas = new ArrayList<>();
        }

        private TopicUsage(WireReader reader, short version) {
            this.name = reader.string(true);
            {
                int length = reader.arrayLength(true);
                List<ReplicaUsage> items = new ArrayList<>(length);
                for (int i = 0; i < length; i++) {
                    items.add(new ReplicaUsage(reader, version));
                }
                this.replicas = items;
            }
            reader.skipTaggedFields();
        }

        /** Throws MalformedMessageException if the bytes are not such a message. */
        public static TopicUsage read(WireReader reader, short version) {
            return new TopicUsage(reader, version);
        }

        /** Throws IllegalStateException if a field is set that this version does not have. */
        public void write(WireWriter writer, short version) {
            writer.string(this.name, true);
            writer.arrayLength(this.replicas.size(), true);
            for (int i = 0; i < this.replicas.size(); i++) {
                this.replicas.get(i).write(writer, version);
            }
            writer.unsignedVarint(0);
        }

        /** The name of the topic. */
        public String name() {
            return name;
        }

        public TopicUsage name(String v) {
            this.name = v;
            return this;
        }

        /** Its replicas in the directory. */
        public List<ReplicaUsage> replicas() {
            return replicas;
        }

        public TopicUsage replicas(List<ReplicaUsage> v) {
            this.replicas = v;
            return this;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof TopicUsage that
                    && Objects.equals(name, that.name)
                    && Objects.equals(replicas, that.replicas)
            ;
        }

        @Override
        public int hashCode() {
            int hash = 1;
            hash = 31 * hash + Objects.hashCode(name);
            hash = 31 * hash + Objects.hashCode(replicas);
            return hash;
        }

        @Override
        public String toString() {
            return "TopicUsage(" + "name=" + name + ", " + "replicas=" + replicas + ")";
        }
    }

    public static final class LogDirUsage {
        private long freeBytes;
        private long totalBytes;
        private List<TopicUsage> topics;

        /** Creates an instance whose fields have the defaults of the schema. */
        public LogDirUsage() {
            this.freeBytes = 0L;
            this.totalBytes = 0L;
            this.topics = new ArrayList<>();
        }

        private LogDirUsage(WireReader reader, short version) {
            this.freeBytes = reader.int64();
            this.totalBytes = reader.int64();
            {
                int length = reader.arrayLength(true);
                List<TopicUsage> items = new ArrayList<>(length);
                for (int i = 0; i < length; i++) {
                    items.add(new TopicUsage(reader, version));
                }
                this.topics = items;
            }
            reader.skipTaggedFields();
        }

        /** Throws MalformedMessageException if the bytes are not such a message. */
        public static LogDirUsage read(WireReader reader, short version) {
            return new LogDirUsage(reader, version);
        }

        /** Throws IllegalStateException if a field is set that this version does not have. */
        public void write(WireWriter writer, short version) {
            writer.int64(this.freeBytes);
            writer.int64(this.totalBytes);
            writer.arrayLength(this.topics.size(), true);
            for (int i = 0; i < this.topics.size(); i++) {
                this.topics.get(i).write(writer, version);
            }
            writer.unsignedVarint(0);
        }

        /** The free space of the file system; 0 if the directory takes no records of clients. */
        public long freeBytes() {
            return freeBytes;
        }

        public LogDirUsage freeBytes(long v) {
            this.freeBytes = v;
            return this;
        }

        /** The size of the file system. */
        public long totalBytes() {
            return totalBytes;
        }

        public LogDirUsage totalBytes(long v) {
            this.totalBytes = v;
            return this;
        }

        /** The topics with replicas in the directory. */
        public List<TopicUsage> topics() {
            return topics;
        }

        public LogDirUsage topics(List<TopicUsage> v) {
            this.topics = v;
            return this;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof LogDirUsage that
                    && freeBytes == that.freeBytes
                    && totalBytes == that.totalBytes
                    && Objects.equals(topics, that.topics)
            ;
        }

        @Override
        public int hashCode() {
            int hash = 1;
            hash = 31 * hash + Long.hashCode(freeBytes);
            hash = 31 * hash + Long.hashCode(totalBytes);
            hash = 31 * hash + Objects.hashCode(topics);
            return hash;
        }

        @Override
        public String toString() {
            return "LogDirUsage(" + "freeBytes=" + freeBytes + ", " + "totalBytes=" + totalBytes + ", " + "topics=" + topics + ")";
        }
    }
}
