package io.barnabas.broker.client.schema.codec;

import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import io.barnabas.broker.client.schema.SchemaException;

/** Encodes one message. It reads what {@link ProtobufToJson} writes, and also names in camel case. */
final class JsonToProtobuf {
    private final Map<Descriptor, Map<String, FieldDescriptor>> byJsonName = new HashMap<>();
    private long values;

    DynamicMessage convert(Descriptor type, JsonInput input) {
        values += ProtobufToJson.VALUES_OF_A_MESSAGE + type.getFields().size();
        if (values > ProtobufToJson.MAX_VALUES) {
            throw new SchemaException("The message has too many values to be encoded.");
        }
        if (type.getFile().getName().endsWith(".placeholder.proto")) {
            throw input.refusal("has the type " + type.getFullName() + ", whose import is missing");
        }
        var message = DynamicMessage.newBuilder(type);
        if (type.getFullName().equals(ProtobufToJson.TIMESTAMP) && !input.node().isObject()) {
            var time = input.parsed("a time like 2026-01-31T12:00:00Z", text -> OffsetDateTime.parse(text)
                    .toInstant());
            return message.setField(type.findFieldByNumber(1), time.getEpochSecond())
                    .setField(type.findFieldByNumber(2), time.getNano())
                    .build();
        }
        if (type.getFullName().equals(ProtobufToJson.DECIMAL) && !input.node().isObject()) {
            var number = input.decimal();
            return message.setField(
                            type.findFieldByNumber(1),
                            ByteString.copyFrom(number.unscaledValue().toByteArray()))
                    .setField(type.findFieldByNumber(2), number.precision())
                    .setField(type.findFieldByNumber(3), number.scale())
                    .build();
        }
        var given = new HashSet<Object>();
        for (var name : input.names()) {
            var value = input.field(name);
            var field = fieldOf(type, name).orElseThrow(() -> value.refusal("is not in the schema"));
            if (!value.node().isNull()) {
                if (!given.add(field.getContainingOneof() == null ? field : field.getContainingOneof())) {
                    throw value.refusal("cannot be set together with an earlier one");
                }
                set(message, field, value);
            }
        }
        for (var field : type.getFields()) {
            if (field.isRequired() && !message.hasField(field)) {
                throw input.field(field.getName()).refusal("is missing");
            }
        }
        return message.buildPartial();
    }

    private Optional<FieldDescriptor> fieldOf(Descriptor type, String name) {
        return Optional.ofNullable(type.findFieldByName(name))
                .or(() -> Optional.ofNullable(byJsonName
                        .computeIfAbsent(type, JsonToProtobuf::jsonNames)
                        .get(name)));
    }

    private static Map<String, FieldDescriptor> jsonNames(Descriptor type) {
        return type.getFields().stream()
                .collect(Collectors.toMap(FieldDescriptor::getJsonName, field -> field, (first, later) -> first));
    }

    private void set(DynamicMessage.Builder message, FieldDescriptor field, JsonInput input) {
        if (field.isMapField()) {
            addEntries(message, field, input);
        } else if (field.isRepeated()) {
            input.items().forEach(item -> message.addRepeatedField(field, value(field, item)));
        } else {
            message.setField(field, value(field, input));
        }
    }

    private void addEntries(DynamicMessage.Builder message, FieldDescriptor map, JsonInput input) {
        var keyField = map.getMessageType().findFieldByNumber(1);
        var valueField = map.getMessageType().findFieldByNumber(2);
        var keys = new HashSet<Object>();
        for (var name : input.names()) {
            boolean isFlag = keyField.getType() == FieldDescriptor.Type.BOOL && name.matches("true|false");
            var entry = input.field(name);
            var key = value(
                    keyField, entry.with(isFlag ? BooleanNode.valueOf(name.equals("true")) : TextNode.valueOf(name)));
            if (!keys.add(key)) {
                throw entry.refusal("has the same key as an earlier one");
            }
            message.addRepeatedField(
                    map,
                    DynamicMessage.newBuilder(map.getMessageType())
                            .setField(keyField, key)
                            .setField(valueField, value(valueField, entry))
                            .buildPartial());
        }
    }

    private Object value(FieldDescriptor field, JsonInput input) {
        return switch (field.getType()) {
            case INT32, SINT32, SFIXED32 -> (int) input.integer(Integer.SIZE, true);
            case UINT32, FIXED32 -> (int) input.integer(Integer.SIZE, false);
            case INT64, SINT64, SFIXED64 -> input.integer(Long.SIZE, true);
            case UINT64, FIXED64 -> input.integer(Long.SIZE, false);
            case FLOAT -> (float) input.real(true);
            case DOUBLE -> input.real(false);
            case BOOL -> input.flag();
            case STRING -> input.text();
            case BYTES -> ByteString.copyFrom(input.base64());
            case MESSAGE, GROUP -> convert(field.getMessageType(), input);
            case ENUM -> constant(field, input);
        };
    }

    private static Object constant(FieldDescriptor field, JsonInput input) {
        var type = field.getEnumType();
        if (input.node().isNumber()) {
            var constant = type.findValueByNumberCreatingIfUnknown((int) input.integer(Integer.SIZE, true));
            // A reader of proto2 would see the default in its place.
            if (constant.getIndex() < 0 && field.legacyEnumFieldTreatedAsClosed()) {
                throw input.unlike("one of " + type.getValues());
            }
            return constant;
        }
        return Optional.ofNullable(type.findValueByName(input.text()))
                .orElseThrow(() -> input.unlike("one of " + type.getValues()));
    }
}
