package io.barnabas.broker.client.schema.codec;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

import com.fasterxml.jackson.core.JsonGenerator;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Decodes one datum. */
final class AvroToJson {
    private final ByteArrayInputStream bytes;
    private final BinaryDecoder in;
    private final JsonGenerator out;
    /** By identity, because the hash of a schema takes a walk through all of it. */
    private final IdentityHashMap<Schema, UnionForm> forms = new IdentityHashMap<>();

    AvroToJson(byte[] data, JsonGenerator out) {
        bytes = new ByteArrayInputStream(data);
        in = DecoderFactory.get().directBinaryDecoder(bytes, null);
        this.out = out;
    }

    static Optional<LogicalTypes.Decimal> decimalOf(Schema schema) {
        return schema.getLogicalType() instanceof LogicalTypes.Decimal decimal
                ? Optional.of(decimal)
                : Optional.empty();
    }

    void convertAll(Schema schema) throws IOException {
        convert(schema);
        if (bytes.available() > 0) {
            throw new IOException(bytes.available() + " bytes are left over");
        }
    }

    private void convert(Schema schema) throws IOException {
        switch (schema.getType()) {
            case NULL -> out.writeNull();
            case BOOLEAN -> out.writeBoolean(choose(List.of(false, true), take(1)[0]));
            case INT -> integer(schema, readInt());
            case LONG -> integer(schema, in.readLong());
            case FLOAT -> out.writeNumber(in.readFloat());
            case DOUBLE -> out.writeNumber(in.readDouble());
            case STRING -> out.writeString(string());
            case BYTES -> binary(schema, take(in.readLong()));
            case FIXED -> binary(schema, take(schema.getFixedSize()));
            case ENUM -> out.writeString(choose(schema.getEnumSymbols(), readInt()));
            case UNION -> union(schema);
            case RECORD -> {
                out.writeStartObject();
                for (var field : schema.getFields()) {
                    out.writeFieldName(field.name());
                    convert(field.schema());
                }
                out.writeEndObject();
            }
            case ARRAY -> {
                out.writeStartArray();
                blocks(schema.getElementType(), false);
                out.writeEndArray();
            }
            case MAP -> {
                out.writeStartObject();
                blocks(schema.getValueType(), true);
                out.writeEndObject();
            }
        }
    }

    private void blocks(Schema item, boolean hasKeys) throws IOException {
        for (long count = in.readLong(); count != 0; count = in.readLong()) {
            if (count < 0) {
                // The size of the block, for readers that skip it.
                in.readLong();
            }
            for (long left = Math.absExact(count); left > 0; left--) {
                if (hasKeys) {
                    out.writeFieldName(string());
                }
                convert(item);
            }
        }
    }

    private void union(Schema schema) throws IOException {
        var branch = choose(schema.getTypes(), readInt());
        boolean isNamed =
                switch (forms.computeIfAbsent(schema, UnionForm::of)) {
                    case PLAIN -> false;
                    case NAMED_IF_NOT_FINITE -> isNextNonFinite(branch);
                    case NAMED -> branch.getType() != Schema.Type.NULL;
                };
        if (!isNamed) {
            convert(branch);
            return;
        }
        out.writeStartObject();
        out.writeFieldName(branch.getFullName());
        convert(branch);
        out.writeEndObject();
    }

    private boolean isNextNonFinite(Schema branch) throws IOException {
        bytes.mark(Double.BYTES);
        double next =
                switch (branch.getType()) {
                    case FLOAT -> in.readFloat();
                    case DOUBLE -> in.readDouble();
                    default -> 0;
                };
        bytes.reset();
        return !Double.isFinite(next);
    }

    private void integer(Schema schema, long value) throws IOException {
        var time = AvroTime.of(schema).flatMap(type -> type.text(value));
        if (time.isPresent()) {
            out.writeString(time.get());
        } else {
            out.writeNumber(value);
        }
    }

    private void binary(Schema schema, byte[] content) throws IOException {
        var decimal = decimalOf(schema);
        if (decimal.isPresent()) {
            JsonOutput.writeDecimal(out, content, decimal.get().getScale());
        } else if (schema.getLogicalType() instanceof LogicalTypes.Uuid) {
            var halves = ByteBuffer.wrap(content);
            out.writeString(new UUID(halves.getLong(), halves.getLong()).toString());
        } else {
            out.writeBinary(content);
        }
    }

    /** Avro's decoder drops the bits that do not fit. */
    private int readInt() throws IOException {
        long value = in.readLong();
        if (value != (int) value) {
            throw new IOException("an int has more than 32 bits");
        }
        return (int) value;
    }

    private String string() throws IOException {
        try {
            return UTF_8.newDecoder()
                    .decode(ByteBuffer.wrap(take(in.readLong())))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new IOException("a string is not UTF-8", e);
        }
    }

    private byte[] take(long count) throws IOException {
        if (count < 0 || count > bytes.available()) {
            throw new EOFException();
        }
        return bytes.readNBytes((int) count);
    }

    private static <T> T choose(List<T> choices, int index) throws IOException {
        if (index < 0 || index >= choices.size()) {
            throw new IOException("it has the choice " + index + " where there are " + choices.size());
        }
        return choices.get(index);
    }
}
