package io.barnabas.broker.client.schema.codec;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;

import com.fasterxml.jackson.databind.node.NullNode;
import io.barnabas.broker.client.schema.SchemaException;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.io.Encoder;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.util.internal.Accessor;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/** Encodes one datum. It reads what {@link AvroToJson} writes, and unions also in the form of Avro's own JSON. */
final class JsonToAvro {
    /** Unions of records are tried branch by branch, and defaults can contain each other. Both grow exponentially. */
    private static final int MAX_STEPS = 1_000_000;

    /** A step can be slow, with a long string or a refusal that lists many names. */
    private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** An exception takes as long as so many values. */
    private static final int STEPS_OF_A_REFUSAL = 5;

    private final long beganNanos = System.nanoTime();
    private final Output bytes = new Output();
    private long steps;

    /** One for the whole datum, so that its limit holds for unions in unions too. */
    private static final class Output extends ByteArrayOutputStream {
        @Override
        public synchronized void write(byte[] more, int from, int length) {
            if (count + length > GuardedCodecs.MAX_BYTES) {
                throw new IllegalStateException("it would have more than " + GuardedCodecs.MAX_BYTES + " bytes");
            }
            super.write(more, from, length);
        }

        void truncate(int size) {
            count = size;
        }
    }

    byte[] encode(Schema schema, JsonInput input) throws IOException {
        write(schema, input, false, EncoderFactory.get().directBinaryEncoder(bytes, null));
        return bytes.toByteArray();
    }

    /** @param isDefault whether the input is from the schema, where the characters of a string stand for bytes */
    private void write(Schema schema, JsonInput input, boolean isDefault, Encoder out) throws IOException {
        if (++steps > MAX_STEPS || System.nanoTime() - beganNanos > MAX_NANOS) {
            throw new IOException("it takes too many steps");
        }
        switch (schema.getType()) {
            case NULL -> input.require(input.node().isNull(), "null");
            case BOOLEAN -> out.writeBoolean(input.flag());
            case INT -> out.writeInt((int) integer(schema, input, Integer.SIZE));
            case LONG -> out.writeLong(integer(schema, input, Long.SIZE));
            case FLOAT -> out.writeFloat((float) input.real(true));
            case DOUBLE -> out.writeDouble(input.real(false));
            case STRING -> out.writeString(input.text());
            case BYTES -> out.writeBytes(binary(schema, input, isDefault));
            case FIXED -> {
                byte[] content = binary(schema, input, isDefault);
                input.require(content.length == schema.getFixedSize(), schema.getFixedSize() + " bytes");
                out.writeFixed(content);
            }
            case ENUM -> {
                if (!schema.hasEnumSymbol(input.text())) {
                    throw input.unlike("one of " + schema.getEnumSymbols());
                }
                out.writeEnum(schema.getEnumOrdinal(input.text()));
            }
            case UNION -> union(schema, input, isDefault, out);
            case RECORD -> record(schema, input, isDefault, out);
            case ARRAY -> {
                out.setItemCount(input.node().size());
                for (var item : input.items()) {
                    write(schema.getElementType(), item, isDefault, out);
                }
                out.writeArrayEnd();
            }
            case MAP -> {
                steps += input.node().size();
                out.setItemCount(input.node().size());
                for (var name : input.names()) {
                    out.writeString(name);
                    write(schema.getValueType(), input.field(name), isDefault, out);
                }
                out.writeMapEnd();
            }
        }
    }

    private void record(Schema schema, JsonInput input, boolean isDefault, Encoder out) throws IOException {
        steps += input.node().size();
        for (var name : input.names()) {
            if (schema.getField(name) == null) {
                throw input.field(name).refusal("is not in the schema");
            }
        }
        for (var field : schema.getFields()) {
            var value = input.field(field.name());
            if (!value.node().isMissingNode()) {
                write(field.schema(), value, isDefault, out);
            } else if (field.hasDefaultValue()) {
                write(field.schema(), value.with(Accessor.defaultValue(field)), true, out);
            } else if (field.schema().isNullable()) {
                write(field.schema(), value.with(NullNode.getInstance()), false, out);
            } else {
                throw value.refusal("is missing");
            }
        }
    }

    private record Attempt(int branch, JsonInput input) {}

    private void union(Schema schema, JsonInput input, boolean isDefault, Encoder out) throws IOException {
        var branches = schema.getTypes();
        steps += branches.size();
        var attempts = new ArrayList<Attempt>();
        for (int i = 0; i < branches.size(); i++) {
            if ((branches.get(i).getType() == Schema.Type.NULL) == input.node().isNull()) {
                attempts.add(new Attempt(i, input));
            }
        }
        // A number may be a string, and a time a number. But the branch that is shown in this way comes first.
        if (!isDefault) {
            attempts.sort(Comparator.comparing((Attempt attempt) -> isNumber(branches.get(attempt.branch))
                            == input.node().isTextual())
                    .thenComparingInt(attempt -> change(branches.get(attempt.branch))));
        }
        var name = input.node().isObject() && input.node().size() == 1 && !isDefault
                ? input.names().get(0)
                : null;
        var named = name == null ? null : schema.getIndexNamed(name);
        if (named != null) {
            boolean isPlainObject = UnionForm.of(schema) != UnionForm.NAMED
                    && branches.stream()
                            .anyMatch(branch ->
                                    branch.getType() == Schema.Type.RECORD || branch.getType() == Schema.Type.MAP);
            attempts.add(isPlainObject ? attempts.size() : 0, new Attempt(named, input.field(name)));
        }
        SchemaException refusal = null;
        int before = bytes.size();
        for (var attempt : attempts) {
            try {
                out.writeIndex(attempt.branch);
                write(branches.get(attempt.branch), attempt.input, isDefault, out);
                return;
            } catch (SchemaException e) {
                bytes.truncate(before);
                steps += STEPS_OF_A_REFUSAL;
                refusal = attempts.size() == 1 || !attempt.input.step().equals(input.step()) ? e : refusal;
            }
        }
        throw refusal != null
                ? refusal
                : input.unlike(
                        "one of " + branches.stream().map(Schema::getFullName).toList());
    }

    /** How much a type may change what it accepts: by rounding, or by taking a word for Base64. */
    private static int change(Schema schema) {
        return switch (schema.getType()) {
            case FLOAT -> 2;
            case DOUBLE -> 1;
            case BYTES, FIXED -> schema.getLogicalType() == null ? 1 : 0;
            default -> 0;
        };
    }

    private static boolean isNumber(Schema schema) {
        return switch (schema.getType()) {
            case INT, LONG, FLOAT, DOUBLE -> AvroTime.of(schema).isEmpty();
            default -> AvroToJson.decimalOf(schema).isPresent();
        };
    }

    private static long integer(Schema schema, JsonInput input, int bits) {
        return AvroTime.of(schema)
                .filter(time -> input.node().isTextual())
                .map(time -> time.units(input))
                .orElseGet(() -> input.integer(bits, true));
    }

    private static byte[] binary(Schema schema, JsonInput input, boolean isDefault) {
        if (isDefault) {
            return input.text().getBytes(ISO_8859_1);
        }
        if (schema.getLogicalType() instanceof LogicalTypes.Uuid) {
            input.require(input.text().matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}"), "a UUID");
            return HexFormat.of().parseHex(input.text().replace("-", ""));
        }
        return AvroToJson.decimalOf(schema)
                .map(type -> decimal(schema, type, input))
                .orElseGet(input::base64);
    }

    private static byte[] decimal(Schema schema, LogicalTypes.Decimal type, JsonInput input) {
        var number = input.decimal().stripTrailingZeros();
        var expected = "a number of at most " + type.getPrecision() + " digits, " + type.getScale()
                + " of them after the point";
        input.require(number.scale() <= type.getScale() && type.getScale() <= JsonInput.MAX_SCALE, expected);
        number = number.setScale(type.getScale());
        input.require(number.precision() <= type.getPrecision(), expected);
        byte[] shortest = number.unscaledValue().toByteArray();
        if (schema.getType() != Schema.Type.FIXED) {
            return shortest;
        }
        byte[] padded = new byte[Math.min(schema.getFixedSize(), JsonInput.MAX_SCALE)];
        Arrays.fill(padded, (byte) (number.signum() < 0 ? -1 : 0));
        System.arraycopy(shortest, 0, padded, padded.length - shortest.length, shortest.length);
        return padded;
    }
}
