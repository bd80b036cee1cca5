package io.barnabas.broker.schema;

import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.barnabas.harness.SeedRange;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_BYTES;
import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_ENUM;
import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_GROUP;
import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_INT32;
import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_MESSAGE;
import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_STRING;
import static io.barnabas.broker.schema.ProtobufTextsTest.parse;
import static io.barnabas.broker.schema.RandomProtoSchema.pick;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Where we call two schemas compatible, protobuf-java reads random data of the one with the other. */
@Tag("slow")
class ProtobufPairsTest {
    private static final int FIELDS = 4;
    private static final int RECORDS = 20;
    private static final List<FieldDescriptorProto.Type> TYPES = Stream.of(FieldDescriptorProto.Type.values())
            .filter(type -> type != TYPE_GROUP)
            .toList();

    @Test
    void aCompatibleReaderGetsEachFieldThatItKnows() throws Exception {
        for (long seed : SeedRange.of(1, 5).stream().toArray()) {
            var random = new Random(seed);
            var verdicts = new HashSet<Boolean>();
            var file = FileDescriptorProto.newBuilder();
            file.addEnumTypeBuilder()
                    .setName("E")
                    .addValueBuilder()
                    .setName("A")
                    .setNumber(0);
            for (var name : List.of("Outer", "Inner")) {
                var message = file.addMessageTypeBuilder().setName(name);
                List.of("one", "two")
                        .forEach(oneof -> message.addOneofDeclBuilder().setName(oneof));
                for (int i = 1; i <= FIELDS; i++) {
                    var field = message.addFieldBuilder().setName("f" + i).setNumber(i);
                    changeType(random, field);
                    changeLabel(random, field);
                }
            }
            for (int step = 0; step < 60; step++) {
                var writer = link(file);
                do {
                    change(
                            random,
                            pick(
                                    random,
                                    pick(random, file.getMessageTypeBuilderList())
                                            .getFieldBuilderList()));
                } while (random.nextInt(3) == 0);
                var reader = link(file);
                boolean isCompatible = ProtobufCompatibilityTest.check(parse(reader.toProto()), parse(writer.toProto()))
                        .isEmpty();
                verdicts.add(isCompatible);
                if (isCompatible) {
                    assertAll("-Dseed=" + seed + ", step " + step, () -> readRandomData(random, reader, writer));
                }
            }
            assertEquals(Set.of(true, false), verdicts);
        }
    }

    private static void change(Random random, FieldDescriptorProto.Builder field) {
        switch (random.nextInt(3)) {
            case 0 -> changeType(random, field);
            case 1 -> changeLabel(random, field);
            default -> field.setNumber(field.getNumber() + FIELDS);
        }
    }

    private static void changeType(Random random, FieldDescriptorProto.Builder field) {
        field.clearTypeName().clearOptions().setType(random.nextInt(5) == 0 ? TYPE_MESSAGE : pick(random, TYPES));
        if (field.getType() == TYPE_ENUM) {
            field.setTypeName(".E");
        } else if (field.getType() == TYPE_MESSAGE) {
            changeLabel(random, field.setTypeName(pick(random, List.of(".Outer", ".Inner"))));
        }
    }

    private static void changeLabel(Random random, FieldDescriptorProto.Builder field) {
        field.clearOneofIndex().clearOptions().setLabel(Label.LABEL_OPTIONAL);
        boolean isMessage = field.getType() == TYPE_MESSAGE;
        switch (random.nextInt(5)) {
            case 0, 1 -> field.setOneofIndex(random.nextInt(2));
            // A message that requires itself has no data.
            case 2 -> field.setLabel(isMessage ? Label.LABEL_OPTIONAL : Label.LABEL_REQUIRED);
            case 3 ->
                field.setLabel(Label.LABEL_REPEATED)
                        .getOptionsBuilder()
                        .setPacked(!isMessage
                                && field.getType() != TYPE_STRING
                                && field.getType() != TYPE_BYTES
                                && random.nextBoolean());
            default -> {}
        }
    }

    private static FileDescriptor link(FileDescriptorProto.Builder file) throws DescriptorValidationException {
        return FileDescriptor.buildFrom(file.build(), new FileDescriptor[0]);
    }

    private static void readRandomData(Random random, FileDescriptor declared, FileDescriptor writer) throws Exception {
        // The rules permit an enum that lacks a number. So the reader takes numbers, as the open enums of proto3 do.
        var open = declared.toProto().toBuilder();
        open.getMessageTypeBuilderList().stream()
                .flatMap(message -> message.getFieldBuilderList().stream())
                .filter(field -> field.getType() == TYPE_ENUM)
                .forEach(field -> field.clearTypeName().setType(TYPE_INT32));
        var reader = link(open);
        var values = new RandomProtoValues(random, List.of());
        for (int i = 0; i < RECORDS; i++) {
            var type = pick(random, writer.getMessageTypes());
            var written = values.message(type, 2);
            assertRead(
                    written,
                    DynamicMessage.parseFrom(reader.findMessageTypeByName(type.getName()), written.toByteString()));
        }
    }

    private static void assertRead(Message written, Message read) {
        written.getAllFields().forEach((field, value) -> {
            var known = read.getDescriptorForType().findFieldByNumber(field.getNumber());
            if (known != null) {
                assertTrue(read.getAllFields().containsKey(known), known.getFullName());
                var sent = elements(value);
                var got = elements(read.getField(known));
                assertEquals(known.isRepeated() ? sent.size() : 1, got.size());
                for (int i = 0; i < got.size() && sent.size() == got.size(); i++) {
                    assertValue(sent.get(i), got.get(i));
                }
            }
        });
    }

    private static List<?> elements(Object value) {
        return value instanceof List<?> list ? list : List.of(value);
    }

    /** The rules permit a narrower type, which converts a value as a cast does. */
    private static void assertValue(Object sent, Object got) {
        if (sent instanceof Message message) {
            assertRead(message, (Message) got);
        } else if (sent.getClass() == got.getClass() && !(sent instanceof EnumValueDescriptor)) {
            assertEquals(sent, got);
        } else if (sent instanceof String text) {
            assertEquals(ByteString.copyFromUtf8(text), got);
        } else if (sent instanceof ByteString bytes) {
            assertEquals(bytes.toStringUtf8(), got);
        } else if (got instanceof Boolean) {
            assertEquals(integer(sent) != 0, got);
        } else if (integer(sent) == (int) integer(sent)) {
            assertEquals((int) integer(sent), (int) integer(got));
        }
    }

    private static long integer(Object value) {
        if (value instanceof Boolean flag) {
            return flag ? 1 : 0;
        }
        if (value instanceof EnumValueDescriptor constant) {
            return constant.getNumber();
        }
        return value instanceof Integer number ? number.longValue() : (Long) value;
    }
}
