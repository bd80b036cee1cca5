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

/** API 1003 · NodeReportRequest · v0–0. Generated from Kafka's schema; not thread-safe. */
public final class NodeReportRequest implements ApiMessage {
    public static final short API_KEY = 1003;
    public static final short LOWEST_VERSION = 0;
    public static final short HIGHEST_VERSION = 0;
    /** Short.MAX_VALUE if no version is flexible. */
    public static final short FIRST_FLEXIBLE_VERSION = 0;

    private String groupId;
    private int maxRebalances;
    private boolean includeSharePartitions;
    private boolean onlyBalance;

    /** Creates an instance whose fields have the defaults of the schema. */
    public NodeReportRequest() {
        this.groupId = null;
        this.maxRebalances = 0;
        this.includeSharePartitions = false;
        this.onlyBalance = false;
    }

    private NodeReportRequest(WireReader reader, short version) {
        this.groupId = reader.nullableString(true);
        this.maxRebalances = reader.int32();
        this.includeSharePartitions = false;
        this.onlyBalance = false;
        int tags = reader.tagCount();
        for (int t = 0; t < tags; t++) {
            int tag = reader.unsignedVarint();
            int end = reader.taggedEnd();
            switch (tag) {
                case 0 -> {
                    this.includeSharePartitions = reader.bool();
                }
                case 1 -> {
                    this.onlyBalance = reader.bool();
                }
                default -> reader.skipTo(end);
            }
            reader.requireAt(end);
        }
    }

    /** Throws MalformedMessageException if the bytes are not such a message. */
    public static NodeReportRequest read(WireReader reader, short version) {
        return new NodeReportRequest(reader, version);
    }

    /** Throws IllegalStateException if a field is set that this version does not have. */
    @Override
    public void write(WireWriter writer, short version) {
        writer.nullableString(this.groupId, true);
        writer.int32(this.maxRebalances);
        int tagged = 0;
        if (this.includeSharePartitions != false) {
            tagged++;
        }
        if (this.onlyBalance != false) {
            tagged++;
        }
        writer.unsignedVarint(tagged);
        if (this.includeSharePartitions != false) {
            int start = writer.beginTagged(0);
            writer.bool(this.includeSharePartitions);
            writer.endTagged(start);
        }
        if (this.onlyBalance != false) {
            int start = writer.beginTagged(1);
            writer.bool(this.onlyBalance);
            writer.endTagged(start);
        }
    }

    /** The group whose rebalances are wanted; null for those of all groups. */
    public String groupId() {
        return groupId;
    }

    public NodeReportRequest groupId(String v) {
        this.groupId = v;
        return this;
    }

    /** How many rebalances are wanted, the latest ones. */
    public int maxRebalances() {
        return maxRebalances;
    }

    public NodeReportRequest maxRebalances(int v) {
        this.maxRebalances = v;
        return this;
    }

    /** Whether the share partitions of the group, or of all groups, are wanted. Older brokers ignore this. */
    public boolean includeSharePartitions() {
        return includeSharePartitions;
    }

    public NodeReportRequest includeSharePartitions(boolean v) {
        this.includeSharePartitions = v;
        return this;
    }

    /** Whether only the state of the automatic balance is wanted. The broker asks the active controller. */
    public boolean onlyBalance() {
        return onlyBalance;
    }

    public NodeReportRequest onlyBalance(boolean v) {
        this.onlyBalance = v;
        return this;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof NodeReportRequest that
                && Objects.equals(groupId, that.groupId)
                && maxRebalances == that.maxRebalances
                && includeSharePartitions == that.includeSharePartitions
                && onlyBalance == that.onlyBalance
        ;
    }

    @Override
    public int hashCode() {
        int hash = 1;
        hash = 31 * hash + Objects.hashCode(groupId);
        hash = 31 * hash + maxRebalances;
        hash = 31 * hash + Boolean.hashCode(includeSharePartitions);
        hash = 31 * hash + Boolean.hashCode(onlyBalance);
        return hash;
    }

    @Override
    public String toString() {
        return "NodeReportRequest(" + "groupId=" + groupId + ", " + "maxRebalances=" + maxRebalances + ", " + "includeSharePartitions=" + includeSharePartitions + ", " + "onlyBalance=" + onlyBalance + ")";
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
}
