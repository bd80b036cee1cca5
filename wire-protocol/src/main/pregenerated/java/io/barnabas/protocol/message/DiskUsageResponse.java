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

/** API 1007 · DiskUsageResponse · v0–0. Generated from Kafka's schema; not thread-safe. */
public final class DiskUsageResponse implements ApiMessage {
    public static final short API_KEY = 1007;
    public static final short LOWEST_VERSION = 0;
    public static final short HIGHEST_VERSION = 0;
    /** Short.MAX_VALUE if no version is flexible. */
    public static final short FIRST_FLEXIBLE_VERSION = 0;

    private short errorCode;

    /** Creates an instance whose fields have the defaults of the schema. */
    public DiskUsageResponse() {
        this.errorCode = (short) 0;
    }

    private DiskUsageResponse(WireReader reader, short version) {
        this.errorCode = reader.int16();
        reader.skipTaggedFields();
    }

    /** Throws MalformedMessageException if the bytes are not such a message. */
    public static DiskUsageResponse read(WireReader reader, short version) {
        return new DiskUsageResponse(reader, version);
    }

    /** Throws IllegalStateException if a field is set that this version does not have. */
    @Override
    public void write(WireWriter writer, short version) {
        writer.int16(this.errorCode);
        writer.unsignedVarint(0);
    }

    /** The error code, or 0 if there was no error. */
    public short errorCode() {
        return errorCode;
    }

    public DiskUsageResponse errorCode(short v) {
        this.errorCode = v;
        return this;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof DiskUsageResponse that
                && errorCode == that.errorCode
        ;
    }

    @Override
    public int hashCode() {
        int hash = 1;
        hash = 31 * hash + errorCode;
        return hash;
    }

    @Override
    public String toString() {
        return "DiskUsageResponse(" + "errorCode=" + errorCode + ")";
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
}
