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

/** API 1003 · NodeReportResponse · v0–0. Generated from Kafka's schema; not thread-safe. */
public final class NodeReportResponse implements ApiMessage {
    public static final short API_KEY = 1003;
    public static final short LOWEST_VERSION = 0;
    public static final short HIGHEST_VERSION = 0;
    /** Short.MAX_VALUE if no version is flexible. */
    public static final short FIRST_FLEXIBLE_VERSION = 0;

    private short errorCode;
    private String softwareVersion;
    private long elapsedMs;
    private List<Long> produceTimes;
    private List<TopicTraffic> topics;
    private List<GroupRebalance> rebalances;
    private List<SharePartitionReport> sharePartitions;
    private String balanceState;
    private String balanceSentence;
    private int waitingMoves;
    private List<AutomaticMove> automaticMoves;

    /** Creates an instance whose fields have the defaults of the schema. */
    public NodeReportResponse() {
        this.errorCode = (short) 0;
        this.softwareVersion = "";
        this.elapsedMs = 0L;
        this.produceTimes = new ArrayList<>();
        this.topics = new ArrayList<>();
        this.rebalances = new ArrayList<>();
        this.sharePartitions = new ArrayList<>();
        this.balanceState = "";
        this.balanceSentence = "";
        this.waitingMoves = 0;
        this.automaticMoves = new ArrayList<>();
    }

    private NodeReportResponse(WireReader reader, short version) {
        this.errorCode = reader.int16();
        this.softwareVersion = reader.string(true);
        this.elapsedMs = reader.int64();
        {
            int length = reader.arrayLength(true);
            List<Long> items = new ArrayList<>(length);
            for (int i = 0; i < length; i++) {
                items.add(reader.int64());
            }
            this.produceTimes = items;
        }
        {
            int length = reader.arrayLength(true);
            List<TopicTraffic> items = new ArrayList<>(length);
            for (int i = 0; i < length; i++) {
                items.add(new TopicTraffic(reader, version));
            }
            this.topics = items;
        }
        {
            int length = reader.arrayLength(true);
            List<GroupRebalance> items = new ArrayList<>(length);
            for (int i = 0; i < length; i++) {
                items.add(new GroupRebalance(reader, version));
            }
            this.rebalances = items;
        }
        this.sharePartitions = new ArrayList<>();
        this.balanceState = "";
        this.balanceSentence = "";
        this.waitingMoves = 0;
        this.automaticMoves = new ArrayList<>();
        int tags = reader.tagCount();
        for (int t = 0; t < tags; t++) {
            int tag = reader.unsignedVarint();
            int end = reader.taggedEnd();
            switch (tag) {
                case 0 -> {
                    {
                        int length = reader.arrayLength(true);
                        List<SharePartitionReport> items = new ArrayList<>(length);
                        for (int i = 0; i < length; i++) {
                            items.add(new SharePartitionReport(reader, version));
                        }
                        this.sharePartitions = items;
                    }
                }
                case 1 -> {
                    this.balanceState = reader.string(true);
                }
                case 2 -> {
                    this.balanceSentence = reader.string(true);
                }
                case 3 -> {
                    this.waitingMoves = reader.int32();
                }
                case 4 -> {
                    {
                        int length = reader.arrayLength(true);
                        List<AutomaticMove> items = new ArrayList<>(length);
                        for (int i = 0; i < length; i++) {
                            items.add(new AutomaticMove(reader, version));
                        }
                        this.automaticMoves = items;
                    }
                }
                default -> reader.skipTo(end);
            }
            reader.requireAt(end);
        }
    }

    /** Throws MalformedMessageException if the bytes are not such a message. */
    public static NodeReportResponse read(WireReader reader, short version) {
        return new NodeReportResponse(reader, version);
    }

    /** Throws IllegalStateException if a field is set that this version does not have. */
    @Override
    public void write(WireWriter writer, short version) {
        writer.int16(this.errorCode);
        writer.string(this.softwareVersion, true);
        writer.int64(this.elapsedMs);
        writer.arrayLength(this.produceTimes.size(), true);
        for (int i = 0; i < this.produceTimes.size(); i++) {
            writer.int64(this.produceTimes.get(i));
        }
        writer.arrayLength(this.topics.size(), true);
        for (int i = 0; i < this.topics.size(); i++) {
            this.topics.get(i).write(writer, version);
        }
        writer.arrayLength(this.rebalances.size(), true);
        for (int i = 0; i < this.rebalances.size(); i++) {
            this.rebalances.get(i).write(writer, version);
        }
        int tagged = 0;
        if ((this.sharePartitions == null || !this.sharePartitions.isEmpty())) {
            tagged++;
        }
        if (!"".equals(this.balanceState)) {
            tagged++;
        }
        if (!"".equals(this.balanceSentence)) {
            tagged++;
        }
        if (this.waitingMoves != 0) {
            tagged++;
        }
        if ((this.automaticMoves == null || !this.automaticMoves.isEmpty())) {
            tagged++;
        }
        writer.unsignedVarint(tagged);
        if ((this.sharePartitions == null || !this.sharePartitions.isEmpty())) {
            int start = writer.beginTagged(0);
            writer.arrayLength(this.sharePartitions.size(), true);
            for (int i = 0; i < this.sharePartitions.size(); i++) {
                this.sharePartitions.get(i).write(writer, version);
            }
            writer.endTagged(start);
        }
        if (!"".equals(this.balanceState)) {
            int start = writer.beginTagged(1);
            writer.string(this.balanceState, true);
            writer.endTagged(start);
        }
        if (!"".equals(this.balanceSentence)) {
            int start = writer.beginTagged(2);
            writer.string(this.balanceSentence, true);
            writer.endTagged(start);
        }
        if (this.waitingMoves != 0) {
            int start = writer.beginTagged(3);
            writer.int32(this.waitingMoves);
            writer.endTagged(start);
        }
        if ((this.automaticMoves == null || !this.automaticMoves.isEmpty())) {
            int start = writer.beginTagged(4);
            writer.arrayLength(this.automaticMoves.size(), true);
            for (int i = 0; i < this.automaticMoves.size(); i++) {
                this.automaticMoves.get(i).write(writer, version);
            }
            writer.endTagged(start);
        }
    }

    /** The error code, or 0 if there was no error. */
    public short errorCode() {
        return errorCode;
    }

    public NodeReportResponse errorCode(short v) {
        this.errorCode = v;
        return this;
    }

    /** The version of Barnabas. */
    public String softwareVersion() {
        return softwareVersion;
    }

    public NodeReportResponse softwareVersion(String v) {
        this.softwareVersion = v;
        return this;
    }

    /** The time since the broker started. */
    public long elapsedMs() {
        return elapsedMs;
    }

    public NodeReportResponse elapsedMs(long v) {
        this.elapsedMs = v;
        return this;
    }

    /** How many Produce requests took how long. The first entry counts those of up to 16 µs; the limit doubles with each entry, and the last one has none. */
    public List<Long> produceTimes() {
        return produceTimes;
    }

    public NodeReportResponse produceTimes(List<Long> v) {
        this.produceTimes = v;
        return this;
    }

    /** What clients have sent to this broker and read from it since it started. */
    public List<TopicTraffic> topics() {
        return topics;
    }

    public NodeReportResponse topics(List<TopicTraffic> v) {
        this.topics = v;
        return this;
    }

    /** The latest rebalances of groups that this broker coordinates, oldest first. */
    public List<GroupRebalance> rebalances() {
        return rebalances;
    }

    public NodeReportResponse rebalances(List<GroupRebalance> v) {
        this.rebalances = v;
        return this;
    }

    /** The share partitions that this broker has loaded as their leader. */
    public List<SharePartitionReport> sharePartitions() {
        return sharePartitions;
    }

    public NodeReportResponse sharePartitions(List<SharePartitionReport> v) {
        this.sharePartitions = v;
        return this;
    }

    /** The state of the automatic balance in one word, or empty if it is not known. */
    public String balanceState() {
        return balanceState;
    }

    public NodeReportResponse balanceState(String v) {
        this.balanceState = v;
        return this;
    }

    /** What the automatic balance does or waits for. */
    public String balanceSentence() {
        return balanceSentence;
    }

    public NodeReportResponse balanceSentence(String v) {
        this.balanceSentence = v;
        return this;
    }

    /** How many automatic moves are planned and have not begun. */
    public int waitingMoves() {
        return waitingMoves;
    }

    public NodeReportResponse waitingMoves(int v) {
        this.waitingMoves = v;
        return this;
    }

    /** The moves under way that the active controller has begun. */
    public List<AutomaticMove> automaticMoves() {
        return automaticMoves;
    }

    public NodeReportResponse automaticMoves(List<AutomaticMove> v) {
        this.automaticMoves = v;
        return this;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof NodeReportResponse that
                && errorCode == that.errorCode
                && Objects.equals(softwareVersion, that.softwareVersion)
                && elapsedMs == that.elapsedMs
                && Objects.equals(produceTimes, that.produceTimes)
                && Objects.equals(topics, that.topics)
                && Objects.equals(rebalances, that.rebalances)
                && Objects.equals(sharePartitions, that.sharePartitions)
                && Objects.equals(balanceState, that.balanceState)
                && Objects.equals(balanceSentence, that.balanceSentence)
                && waitingMoves == that.waitingMoves
                && Objects.equals(automaticMoves, that.automaticMoves)
        ;
    }

    @Override
    public int hashCode() {
        int hash = 1;
        hash = 31 * hash + errorCode;
        hash = 31 * hash + Objects.hashCode(softwareVersion);
        hash = 31 * hash + Long.hashCode(elapsedMs);
        hash = 31 * hash + Objects.hashCode(produceTimes);
        hash = 31 * hash + Objects.hashCode(topics);
        hash = 31 * hash + Objects.hashCode(rebalances);
        hash = 31 * hash + Objects.hashCode(sharePartitions);
        hash = 31 * hash + Objects.hashCode(balanceState);
        hash = 31 * hash + Objects.hashCode(balanceSentence);
        hash = 31 * hash + waitingMoves;
        hash = 31 * hash + Objects.hashCode(automaticMoves);
        return hash;
    }

    @Override
    public String toString() {
        return "NodeReportResponse(" + "errorCode=" + errorCode + ", " + "softwareVersion=" + softwareVersion + ", " + "elapsedMs=" + elapsedMs + ", " + "produceTimes=" + produceTimes + ", " + "topics=" + topics + ", " + "rebalances=" + rebalances + ", " + "sharePartitions=" + sharePartitions + ", " + "balanceState=" + balanceState + ", " + "balanceSentence=" + balanceSentence + ", " + "waitingMoves=" + waitingMoves + ", " + "automaticMoves=" + automaticMoves + ")";
    }

    @Override
    public void errorCodes(IntConsumer codes) {
        codes.accept(this.errorCode);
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

    public static final class TopicTraffic {
        private String name;
        private long recordsIn;
        private long bytesIn;
        private long bytesOut;

        /** Creates an instance whose fields have the defaults of the schema. */
        public TopicTraffic() {
            this.name = "";
            this.recordsIn = 0L;
            this.bytesIn = 0L;
            this.bytesOut = 0L;
        }

        private TopicTraffic(WireReader reader, short version) {
            this.name = reader.string(true);
            this.recordsIn = reader.int64();
            this.bytesIn = reader.int64();
            this.bytesOut = reader.int64();
            reader.skipTaggedFields();
        }

        /** Throws MalformedMessageException if the bytes are not such a message. */
        public static TopicTraffic read(WireReader reader, short version) {
            return new TopicTraffic(reader, version);
        }

        /** Throws IllegalStateException if a field is set that this version does not have. */
        public void write(WireWriter writer, short version) {
            writer.string(this.name, true);
            writer.int64(this.recordsIn);
            writer.int64(this.bytesIn);
            writer.int64(this.bytesOut);
            writer.unsignedVarint(0);
        }

        /** The topic name. */
        public String name() {
            return name;
        }

        public TopicTraffic name(String v) {
            this.name = v;
            return this;
        }

        /** Records written by producers. */
        public long recordsIn() {
            return recordsIn;
        }

        public TopicTraffic recordsIn(long v) {
            this.recordsIn = v;
            return this;
        }

        /** Their size. */
        public long bytesIn() {
            return bytesIn;
        }

        public TopicTraffic bytesIn(long v) {
            this.bytesIn = v;
            return this;
        }

        /** The size of what consumers read. */
        public long bytesOut() {
            return bytesOut;
        }

        public TopicTraffic bytesOut(long v) {
            this.bytesOut = v;
            return this;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof TopicTraffic that
                    && Objects.equals(name, that.name)
                    && recordsIn == that.recordsIn
                    && bytesIn == that.bytesIn
                    && bytesOut == that.bytesOut
            ;
        }

        @Override
        public int hashCode() {
            int hash = 1;
            hash = 31 * hash + Objects.hashCode(name);
            hash = 31 * hash + Long.hashCode(recordsIn);
            hash = 31 * hash + Long.hashCode(bytesIn);
            hash = 31 * hash + Long.hashCode(bytesOut);
            return hash;
        }

        @Override
        public String toString() {
            return "TopicTraffic(" + "name=" + name + ", " + "recordsIn=" + recordsIn + ", " + "bytesIn=" + bytesIn + ", " + "bytesOut=" + bytesOut + ")";
        }
    }

    public static final class GroupRebalance {
        private String groupId;
        private long beganMs;
        private long durationMs;
        private String outcome;
        private int generation;
        private int membersBefore;
        private int members;
        private String cause;
        private String detail;
        private int furtherCauses;
        private String protocol;

        /** Creates an instance whose fields have the defaults of the schema. */
        public GroupRebalance() {
            this.groupId = "";
            this.beganMs = 0L;
            this.durationMs = 0L;
            this.outcome = "";
            this.generation = 0;
            this.membersBefore = 0;
            this.members = 0;
            this.cause = "";
            this.detail = "";
            this.furtherCauses = 0;
            this.protocol = "";
        }

        private GroupRebalance(WireReader reader, short version) {
            this.groupId = reader.string(true);
            this.beganMs = reader.int64();
            this.durationMs = reader.int64();
            this.outcome = reader.string(true);
            this.generation = reader.int32();
            this.membersBefore = reader.int32();
            this.members = reader.int32();
            this.cause = reader.string(true);
            this.detail = reader.string(true);
            this.furtherCauses = 0;
            this.protocol = "";
            int tags = reader.tagCount();
            for (int t = 0; t < tags; t++) {
                int tag = reader.unsignedVarint();
                int end = reader.taggedEnd();
                switch (tag) {
                    case 0 -> {
                        this.furtherCauses = reader.int32();
                    }
                    case 1 -> {
                        this.protocol = reader.string(true);
                    }
                    default -> reader.skipTo(end);
                }
                reader.requireAt(end);
            }
        }

        /** Throws MalformedMessageException if the bytes are not such a message. */
        public static GroupRebalance read(WireReader reader, short version) {
            return new GroupRebalance(reader, version);
        }

        /** Throws IllegalStateException if a field is set that this version does not have. */
        public void write(WireWriter writer, short version) {
            writer.string(this.groupId, true);
            writer.int64(this.beganMs);
            writer.int64(this.durationMs);
            writer.string(this.outcome, true);
            writer.int32(this.generation);
            writer.int32(this.membersBefore);
            writer.int32(this.members);
            writer.string(this.cause, true);
            writer.string(this.detail, true);
            int tagged = 0;
            if (this.furtherCauses != 0) {
                tagged++;
            }
            if (!"".equals(this.protocol)) {
                tagged++;
            }
            writer.unsignedVarint(tagged);
            if (this.furtherCauses != 0) {
                int start = writer.beginTagged(0);
                writer.int32(this.furtherCauses);
                writer.endTagged(start);
            }
            if (!"".equals(this.protocol)) {
                int start = writer.beginTagged(1);
                writer.string(this.protocol, true);
                writer.endTagged(start);
            }
        }

        /** The group ID. */
        public String groupId() {
            return groupId;
        }

        public GroupRebalance groupId(String v) {
            this.groupId = v;
            return this;
        }

        /** When it began, in milliseconds since 1970. */
        public long beganMs() {
            return beganMs;
        }

        public GroupRebalance beganMs(long v) {
            this.beganMs = v;
            return this;
        }

        /** How long it took, or -1 while it is under way. */
        public long durationMs() {
            return durationMs;
        }

        public GroupRebalance durationMs(long v) {
            this.durationMs = v;
            return this;
        }

        /** How it ended, in words. */
        public String outcome() {
            return outcome;
        }

        public GroupRebalance outcome(String v) {
            this.outcome = v;
            return this;
        }

        /** The generation or epoch of the group. */
        public int generation() {
            return generation;
        }

        public GroupRebalance generation(int v) {
            this.generation = v;
            return this;
        }

        /** How many members the group had before. */
        public int membersBefore() {
            return membersBefore;
        }

        public GroupRebalance membersBefore(int v) {
            this.membersBefore = v;
            return this;
        }

        /** How many members the group had afterwards. */
        public int members() {
            return members;
        }

        public GroupRebalance members(int v) {
            this.members = v;
            return this;
        }

        /** Why it began, in words. */
        public String cause() {
            return cause;
        }

        public GroupRebalance cause(String v) {
            this.cause = v;
            return this;
        }

        /** Who or what caused it. */
        public String detail() {
            return detail;
        }

        public GroupRebalance detail(String v) {
            this.detail = v;
            return this;
        }

        /** How many more causes followed before it was over. */
        public int furtherCauses() {
            return furtherCauses;
        }

        public GroupRebalance furtherCauses(int v) {
            this.furtherCauses = v;
            return this;
        }

        /** The protocol that the group had, or empty if an older broker does not say. */
        public String protocol() {
            return protocol;
        }

        public GroupRebalance protocol(String v) {
            this.protocol = v;
            return this;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof GroupRebalance that
                    && Objects.equals(groupId, that.groupId)
                    && beganMs == that.beganMs
                    && durationMs == that.durationMs
                    && Objects.equals(outcome, that.outcome)
                    && generation == that.generation
                    && membersBefore == that.membersBefore
                    && members == that.members
                    && Objects.equals(cause, that.cause)
                    && Objects.equals(detail, that.detail)
                    && furtherCauses == that.furtherCauses
                    && Objects.equals(protocol, that.protocol)
            ;
        }

        @Override
        public int hashCode() {
            int hash = 1;
            hash = 31 * hash + Objects.hashCode(groupId);
            hash = 31 * hash + Long.hashCode(beganMs);
            hash = 31 * hash + Long.hashCode(durationMs);
            hash = 31 * hash + Objects.hashCode(outcome);
            hash = 31 * hash + generation;
            hash = 31 * hash + membersBefore;
            hash = 31 * hash + members;
            hash = 31 * hash + Objects.hashCode(cause);
            hash = 31 * hash + Objects.hashCode(detail);
            hash = 31 * hash + furtherCauses;
            hash = 31 * hash + Objects.hashCode(protocol);
            return hash;
        }

        @Override
        public String toString() {
            return "GroupRebalance(" + "groupId=" + groupId + ", " + "beganMs=" + beganMs + ", " + "durationMs=" + durationMs + ", " + "outcome=" + outcome + ", " + "generation=" + generation + ", " + "membersBefore=" + membersBefore + ", " + "members=" + members + ", " + "cause=" + cause + ", " + "detail=" + detail + ", " + "furtherCauses=" + furtherCauses + ", " + "protocol=" + protocol + ")";
        }
    }

    public static final class SharePartitionReport {
        private String groupId;
        private String topicName;
        private int partition;
        private long startOffset;
        private long inFlight;
        private long redeliveries;
        private boolean isBlocked;
        private String holderId;
        private long heldMs;

        /** Creates an instance whose fields have the defaults of the schema. */
        public SharePartitionReport() {
            this.groupId = "";
            this.topicName = "";
            this.partition = 0;
            this.startOffset = 0L;
            this.inFlight = 0L;
            this.redeliveries = 0L;
            this.isBlocked = false;
            this.holderId = "";
            this.heldMs = 0L;
        }

        private SharePartitionReport(WireReader reader, short version) {
            this.groupId = reader.string(true);
            this.topicName = reader.string(true);
            this.partition = reader.int32();
            this.startOffset = reader.int64();
            this.inFlight = reader.int64();
            this.redeliveries = reader.int64();
            this.isBlocked = reader.bool();
            this.holderId = reader.string(true);
            this.heldMs = reader.int64();
            reader.skipTaggedFields();
        }

        /** Throws MalformedMessageException if the bytes are not such a message. */
        public static SharePartitionReport read(WireReader reader, short version) {
            return new SharePartitionReport(reader, version);
        }

        /** Throws IllegalStateException if a field is set that this version does not have. */
        public void write(WireWriter writer, short version) {
            writer.string(this.groupId, true);
            writer.string(this.topicName, true);
            writer.int32(this.partition);
            writer.int64(this.startOffset);
            writer.int64(this.inFlight);
            writer.int64(this.redeliveries);
            writer.bool(this.isBlocked);
            writer.string(this.holderId, true);
            writer.int64(this.heldMs);
            writer.unsignedVarint(0);
        }

        /** The group ID. */
        public String groupId() {
            return groupId;
        }

        public SharePartitionReport groupId(String v) {
            this.groupId = v;
            return this;
        }

        /** The topic name. */
        public String topicName() {
            return topicName;
        }

        public SharePartitionReport topicName(String v) {
            this.topicName = v;
            return this;
        }

        /** The partition index. */
        public int partition() {
            return partition;
        }

        public SharePartitionReport partition(int v) {
            this.partition = v;
            return this;
        }

        /** The offset of the first record that is not finished. */
        public long startOffset() {
            return startOffset;
        }

        public SharePartitionReport startOffset(long v) {
            this.startOffset = v;
            return this;
        }

        /** How many records members hold now. */
        public long inFlight() {
            return inFlight;
        }

        public SharePartitionReport inFlight(long v) {
            this.inFlight = v;
            return this;
        }

        /** How many unfinished records are in their second or a later delivery, or wait for it. */
        public long redeliveries() {
            return redeliveries;
        }

        public SharePartitionReport redeliveries(long v) {
            this.redeliveries = v;
            return this;
        }

        /** Whether no new records are delivered until the first one is finished. */
        public boolean isBlocked() {
            return isBlocked;
        }

        public SharePartitionReport isBlocked(boolean v) {
            this.isBlocked = v;
            return this;
        }

        /** The member that holds the first record, or empty if none does. */
        public String holderId() {
            return holderId;
        }

        public SharePartitionReport holderId(String v) {
            this.holderId = v;
            return this;
        }

        /** For how long that member has held it. */
        public long heldMs() {
            return heldMs;
        }

        public SharePartitionReport heldMs(long v) {
            this.heldMs = v;
            return this;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof SharePartitionReport that
                    && Objects.equals(groupId, that.groupId)
                    && Objects.equals(topicName, that.topicName)
                    && partition == that.partition
                    && startOffset == that.startOffset
                    && inFlight == that.inFlight
                    && redeliveries == that.redeliveries
                    && isBlocked == that.isBlocked
                    && Objects.equals(holderId, that.holderId)
                    && heldMs == that.heldMs
            ;
        }

        @Override
        public int hashCode() {
            int hash = 1;
            hash = 31 * hash + Objects.hashCode(groupId);
            hash = 31 * hash + Objects.hashCode(topicName);
            hash = 31 * hash + partition;
            hash = 31 * hash + Long.hashCode(startOffset);
            hash = 31 * hash + Long.hashCode(inFlight);
            hash = 31 * hash + Long.hashCode(redeliveries);
            hash = 31 * hash + Boolean.hashCode(isBlocked);
            hash = 31 * hash + Objects.hashCode(holderId);
            hash = 31 * hash + Long.hashCode(heldMs);
            return hash;
        }

        @Override
        public String toString() {
            return "SharePartitionReport(" + "groupId=" + groupId + ", " + "topicName=" + topicName + ", " + "partition=" + partition + ", " + "startOffset=" + startOffset + ", " + "inFlight=" + inFlight + ", " + "redeliveries=" + redeliveries + ", " + "isBlocked=" + isBlocked + ", " + "holderId=" + holderId + ", " + "heldMs=" + heldMs + ")";
        }
    }

    public static final class AutomaticMove {
        private String topic;
        private int partition;
        private List<Integer> target;
        private String reason;

        /** Creates an instance whose fields have the defaults of the schema. */
        public AutomaticMove() {
            this.topic = "";
            this.partition = 0;
            this.target = new ArrayList<>();
            this.reason = "";
        }

        private AutomaticMove(WireReader reader, short version) {
            this.topic = reader.string(true);
            this.partition = reader.int32();
            {
                int length = reader.arrayLength(true);
                List<Integer> items = new ArrayList<>(length);
                for (int i = 0; i < length; i++) {
                    items.add(reader.int32());
                }
                this.target = items;
            }
            this.reason = reader.string(true);
            reader.skipTaggedFields();
        }

        /** Throws MalformedMessageException if the bytes are not such a message. */
        public static AutomaticMove read(WireReader reader, short version) {
            return new AutomaticMove(reader, version);
        }

        /** Throws IllegalStateException if a field is set that this version does not have. */
        public void write(WireWriter writer, short version) {
            writer.string(this.topic, true);
            writer.int32(this.partition);
            writer.arrayLength(this.target.size(), true);
            for (int i = 0; i < this.target.size(); i++) {
                writer.int32(this.target.get(i));
            }
            writer.string(this.reason, true);
            writer.unsignedVarint(0);
        }

        /** The topic name. */
        public String topic() {
            return topic;
        }

        public AutomaticMove topic(String v) {
            this.topic = v;
            return this;
        }

        /** The partition index. */
        public int partition() {
            return partition;
        }

        public AutomaticMove partition(int v) {
            this.partition = v;
            return this;
        }

        /** The replicas that the partition will have. */
        public List<Integer> target() {
            return target;
        }

        public AutomaticMove target(List<Integer> v) {
            this.target = v;
            return this;
        }

        /** Why it moves, in words. */
        public String reason() {
            return reason;
        }

        public AutomaticMove reason(String v) {
            this.reason = v;
            return this;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof AutomaticMove that
                    && Objects.equals(topic, that.topic)
                    && partition == that.partition
                    && Objects.equals(target, that.target)
                    && Objects.equals(reason, that.reason)
            ;
        }

        @Override
        public int hashCode() {
            int hash = 1;
            hash = 31 * hash + Objects.hashCode(topic);
            hash = 31 * hash + partition;
            hash = 31 * hash + Objects.hashCode(target);
            hash = 31 * hash + Objects.hashCode(reason);
            return hash;
        }

        @Override
        public String toString() {
            return "AutomaticMove(" + "topic=" + topic + ", " + "partition=" + partition + ", " + "target=" + target + ", " + "reason=" + reason + ")";
        }
    }
}
