package io.barnabas.broker.client.schema.codec;

import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import io.barnabas.broker.client.schema.SchemaException;

/** Decodes one message. Fields have the names of the schema, or their numbers if it does not have them. */
final class ProtobufToJson {
    static final String TIMESTAMP = "google.protobuf.Timestamp";
    static final String DECIMAL = "confluent.type.Decimal";
    /** Two bytes can stand for a message that takes kilobytes of heap. */
    static final int MAX_VALUES = 500_000;
    /** What a message takes without its fields, counted in values. */
    static final int VALUES_OF_A_MESSAGE = 8;

    /** So many merges count as much as all values before them. */
    private static final int MERGES = 8;

    private static final int NANOS = 1_000_000_000;

    private final JsonGenerator out;

    private ProtobufToJson(JsonGenerator out) {
        this.out = out;
    }

    static String convert(Descriptor type, byte[] data) throws IOException {
        count(type, CodedInputStream.newInstance(data), 0, 0);
        var message = DynamicMessage.newBuilder(type).mergeFrom(data).buildPartial();
        return JsonOutput.of(out -> new ProtobufToJson(out).message(message));
    }

    /** Goes through the data without keeping any, and returns the values so far. */
    private static long count(Descriptor type, CodedInputStream in, int depth, long before) throws IOException {
        long values = before + VALUES_OF_A_MESSAGE + type.getFields().size();
        var mapValue = type.getOptions().getMapEntry() ? type.findFieldByNumber(2) : null;
        if (mapValue != null && mapValue.getType() == FieldDescriptor.Type.MESSAGE) {
            // It is shown even if the data leaves it out.
            values += mapValue.getMessageType().getFields().size();
        }
        var seen = new HashSet<Integer>();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            var field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            int wireType = WireFormat.getTagWireType(tag);
            int from = in.getTotalBytesRead();
            if (wireType == WireFormat.WIRETYPE_START_GROUP || wireType == WireFormat.WIRETYPE_END_GROUP) {
                throw new IOException("it has a group, which is not decoded");
            }
            boolean isDelimited = field != null && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED;
            if (isDelimited && field.getType() == FieldDescriptor.Type.MESSAGE) {
                if (depth == JsonOutput.MAX_DEPTH) {
                    throw new IOException("it is nested too deeply");
                }
                int outer = in.pushLimit(in.readRawVarint32());
                values = count(field.getMessageType(), in, depth + 1, values);
                // A message that comes again is merged, which copies all that the earlier ones have.
                values += field.isRepeated() || seen.add(field.getNumber()) ? 0 : values / MERGES;
                in.popLimit(outer);
            } else {
                in.skipField(tag);
                values += field == null
                        ? VALUES_OF_A_MESSAGE
                        : isDelimited && field.isPackable() ? (in.getTotalBytesRead() - from) / Integer.BYTES + 1 : 1;
            }
            if (values > MAX_VALUES) {
                throw new SchemaException("The message has too many values to be decoded.");
            }
        }
        return values;
    }

    private void message(Message message) throws IOException {
        if (writeAsOneValue(message)) {
            return;
        }
        out.writeStartObject();
        for (var field : message.getDescriptorForType().getFields()) {
            if (!field.hasPresence() || message.hasField(field)) {
                out.writeFieldName(field.getName());
                field(field, message.getField(field));
            }
        }
        unknown(message.getUnknownFields());
        out.writeEndObject();
    }

    private boolean writeAsOneValue(Message message) throws IOException {
        var name = message.getDescriptorForType().getFullName();
        if (name.equals(TIMESTAMP)
                && valueOf(message, 1) instanceof Long seconds
                && valueOf(message, 2) instanceof Integer nanos
                && seconds >= Instant.MIN.getEpochSecond()
                && seconds <= Instant.MAX.getEpochSecond()
                && nanos >= 0
                && nanos < NANOS) {
            out.writeString(Instant.ofEpochSecond(seconds, nanos).toString());
            return true;
        }
        if (name.equals(DECIMAL)
                && valueOf(message, 1) instanceof ByteString unscaled
                && valueOf(message, 3) instanceof Integer scale) {
            JsonOutput.writeDecimal(out, unscaled.toByteArray(), scale);
            return true;
        }
        return false;
    }

    private static Object valueOf(Message message, int number) {
        var field = message.getDescriptorForType().findFieldByNumber(number);
        return field == null ? null : message.getField(field);
    }

    private void field(FieldDescriptor field, Object value) throws IOException {
        if (field.isMapField()) {
            var entries = new LinkedHashMap<String, Object>();
            var type = field.getMessageType();
            for (var entry : (List<?>) value) {
                entries.put(text(type.findFieldByNumber(1), valueOf((Message) entry, 1)), mapValue((Message) entry));
            }
            out.writeStartObject();
            for (var entry : entries.entrySet()) {
                out.writeFieldName(entry.getKey());
                value(type.findFieldByNumber(2), entry.getValue());
            }
            out.writeEndObject();
        } else if (field.isRepeated()) {
            out.writeStartArray();
            for (var item : (List<?>) value) {
                value(field, item);
            }
            out.writeEndArray();
        } else {
            value(field, value);
        }
    }

    /** In proto2, the library keeps a number that an enum lacks as an unknown field, and returns the default. */
    private static Object mapValue(Message entry) {
        var value = valueOf(entry, 2);
        var unknown = entry.getUnknownFields().getField(2).getVarintList();
        return value instanceof EnumValueDescriptor constant && !unknown.isEmpty()
                ? constant.getType()
                        .findValueByNumberCreatingIfUnknown(
                                unknown.get(unknown.size() - 1).intValue())
                : value;
    }

    private void value(FieldDescriptor field, Object value) throws IOException {
        switch (field.getJavaType()) {
            case MESSAGE -> message((Message) value);
            case INT, LONG -> out.writeNumber(text(field, value));
            case FLOAT -> out.writeNumber((Float) value);
            case DOUBLE -> out.writeNumber((Double) value);
            case BOOLEAN -> out.writeBoolean((Boolean) value);
            case STRING -> out.writeString((String) value);
            case BYTE_STRING -> out.writeBinary(((ByteString) value).toByteArray());
            case ENUM -> {
                var constant = (EnumValueDescriptor) value;
                if (constant.getIndex() < 0) {
                    out.writeNumber(constant.getNumber());
                } else {
                    out.writeString(constant.getName());
                }
            }
        }
    }

    private static String text(FieldDescriptor field, Object value) {
        return switch (field.getType()) {
            case UINT32, FIXED32 -> Integer.toUnsignedString((Integer) value);
            case UINT64, FIXED64 -> Long.toUnsignedString((Long) value);
            default -> value.toString();
        };
    }

    private void unknown(UnknownFieldSet fields) throws IOException {
        for (var field : fields.asMap().entrySet()) {
            var values = field.getValue();
            out.writeArrayFieldStart(field.getKey().toString());
            for (var numbers : List.of(values.getVarintList(), values.getFixed32List(), values.getFixed64List())) {
                for (var number : numbers) {
                    out.writeNumber(number.longValue());
                }
            }
            for (var bytes : values.getLengthDelimitedList()) {
                out.writeBinary(bytes.toByteArray());
            }
            out.writeEndArray();
        }
    }
}
