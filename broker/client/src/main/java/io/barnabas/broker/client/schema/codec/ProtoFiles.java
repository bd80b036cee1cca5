package io.barnabas.broker.client.schema.codec;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.google.protobuf.AnyProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.WrappersProto;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import com.squareup.wire.schema.internal.parser.TypeElement;
import io.barnabas.broker.client.schema.SchemaSource;

/** Makes the descriptor of a Protobuf schema. Wire parses its text. Options are left out, so they need no imports. */
final class ProtoFiles {
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]++={0,2}");
    private static final Pattern MAP = Pattern.compile("map<\\s*(\\S+?)\\s*,\\s*(\\S+?)\\s*>");
    private static final Pattern SCALAR = Pattern.compile("double|float|bool|string|bytes|([us]?int|s?fixed)(32|64)");

    private static final int NO_ONEOF = -1;
    private static final String DECIMAL = "Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }";

    /** A registry knows these files without a reference. Each has one message. */
    private static final Map<String, String> KNOWN = Map.of(
            "confluent/type/decimal.proto", DECIMAL,
            "confluent/types/decimal.proto", DECIMAL,
            "google/type/date.proto", "Date { int32 year = 1; int32 month = 2; int32 day = 3; }",
            "google/type/timeofday.proto",
                    "TimeOfDay { int32 hours = 1; int32 minutes = 2; int32 seconds = 3; int32 nanos = 4; }",
            "google/type/money.proto", "Money { string currency_code = 1; int64 units = 2; int32 nanos = 3; }",
            "google/type/latlng.proto", "LatLng { double latitude = 1; double longitude = 2; }",
            "google/type/decimal.proto", "Decimal { string value = 1; }");

    private final Map<String, FileDescriptor> files = new LinkedHashMap<>();

    private final NameBudget names = new NameBudget();

    private ProtoFiles() {
        Stream.of(
                        AnyProto.getDescriptor(),
                        DescriptorProtos.getDescriptor(),
                        DurationProto.getDescriptor(),
                        EmptyProto.getDescriptor(),
                        FieldMaskProto.getDescriptor(),
                        StructProto.getDescriptor(),
                        TimestampProto.getDescriptor(),
                        WrappersProto.getDescriptor())
                .forEach(file -> files.put(file.getName(), file));
    }

    static FileDescriptor of(SchemaSource source) throws IOException {
        var all = new ProtoFiles();
        for (var reference : source.references().entrySet()) {
            if (!all.files.containsKey(reference.getKey())) {
                all.add(reference.getKey(), reference.getValue());
            }
        }
        return all.add("schema", source.text());
    }

    private FileDescriptor add(String name, String text) throws IOException {
        var file = BASE64.matcher(text).matches()
                ? FileDescriptorProto.parseFrom(Base64.getDecoder().decode(text)).toBuilder()
                : parse(name, text.replaceAll("\r\n?", "\n"));
        for (var imported : file.getDependencyList()) {
            if (KNOWN.containsKey(imported) && !files.containsKey(imported)) {
                var packageName = imported.substring(0, imported.lastIndexOf('/'))
                        .replace("/types", "/type")
                        .replace('/', '.');
                add(imported, "syntax = \"proto3\"; package " + packageName + "; message " + KNOWN.get(imported));
            }
        }
        // Some clients refer to a type without importing its file, so each file sees all earlier ones.
        file.setName(name)
                .clearDependency()
                .clearPublicDependency()
                .clearWeakDependency()
                .addAllDependency(files.keySet())
                .clearExtension()
                .clearService();
        // Otherwise proto2 replaces what is not UTF-8 without a word.
        file.getOptionsBuilder().setJavaStringCheckUtf8(true);
        names.addProtobuf(file);
        try {
            var built = FileDescriptor.buildFrom(file.build(), files.values().toArray(FileDescriptor[]::new), true);
            files.put(name, built);
            return built;
        } catch (DescriptorValidationException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static FileDescriptorProto.Builder parse(String name, String text) {
        var parsed = ProtoParser.Companion.parse(Location.Companion.get(name), ProtoText.forParser(text));
        var file = FileDescriptorProto.newBuilder()
                .setPackage(Objects.toString(parsed.getPackageName(), ""))
                .setSyntax(Objects.toString(parsed.getSyntax(), "proto2"))
                .addAllDependency(parsed.getImports())
                .addAllDependency(parsed.getPublicImports());
        boolean isProto3 = file.getSyntax().equals("proto3");
        addTypes(parsed.getTypes(), isProto3, file::addMessageType, file::addEnumType);
        return file;
    }

    private static void addTypes(
            List<TypeElement> types,
            boolean isProto3,
            Consumer<DescriptorProto> messages,
            Consumer<EnumDescriptorProto> enums) {
        for (var type : types) {
            if (type instanceof MessageElement message) {
                messages.accept(message(message, isProto3));
            } else if (type instanceof EnumElement constants) {
                var built = EnumDescriptorProto.newBuilder().setName(type.getName());
                constants.getConstants().forEach(each -> built.addValueBuilder()
                        .setName(each.getName())
                        .setNumber(each.getTag()));
                enums.accept(built.build());
            }
        }
    }

    private static DescriptorProto message(MessageElement parsed, boolean isProto3) {
        var message = DescriptorProto.newBuilder().setName(parsed.getName());
        addTypes(parsed.getNestedTypes(), isProto3, message::addNestedType, message::addEnumType);
        // The real oneofs must come before those that stand for optional fields.
        parsed.getOneOfs().forEach(oneOf -> message.addOneofDeclBuilder().setName(oneOf.getName()));
        for (var field : fieldsInOrder(parsed)) {
            var added = addField(message, field.element);
            if (field.oneOf != NO_ONEOF) {
                added.setOneofIndex(field.oneOf);
            } else if (isProto3 && field.element.getLabel() == Field.Label.OPTIONAL) {
                // This is how a descriptor says that a field has presence.
                added.setProto3Optional(true).setOneofIndex(message.getOneofDeclCount());
                message.addOneofDeclBuilder().setName("optional_of_" + field.element.getName());
            }
        }
        return message.build();
    }

    private record DeclaredField(FieldElement element, int oneOf) {}

    /** In the order of the text. Wire lists the fields of oneofs apart from the others. */
    private static List<DeclaredField> fieldsInOrder(MessageElement message) {
        var fields = new ArrayList<DeclaredField>();
        message.getFields().forEach(field -> fields.add(new DeclaredField(field, NO_ONEOF)));
        for (int i = 0; i < message.getOneOfs().size(); i++) {
            for (var field : message.getOneOfs().get(i).getFields()) {
                fields.add(new DeclaredField(field, i));
            }
        }
        fields.sort(Comparator.comparing(
                field -> field.element.getLocation(),
                Comparator.comparingInt(Location::getLine).thenComparingInt(Location::getColumn)));
        return fields;
    }

    private static FieldDescriptorProto.Builder addField(DescriptorProto.Builder message, FieldElement parsed) {
        var map = MAP.matcher(parsed.getType());
        if (map.matches()) {
            var entry = message.addNestedTypeBuilder().setName("EntryOf" + parsed.getTag());
            entry.getOptionsBuilder().setMapEntry(true);
            addField(entry, "key", 1, map.group(1));
            addField(entry, "value", 2, map.group(2));
            return addField(message, parsed.getName(), parsed.getTag(), entry.getName())
                    .setLabel(FieldDescriptorProto.Label.LABEL_REPEATED);
        }
        var field = addField(message, parsed.getName(), parsed.getTag(), parsed.getType());
        if (parsed.getLabel() == Field.Label.REPEATED) {
            field.setLabel(FieldDescriptorProto.Label.LABEL_REPEATED);
        } else if (parsed.getLabel() == Field.Label.REQUIRED) {
            field.setLabel(FieldDescriptorProto.Label.LABEL_REQUIRED);
        }
        return field;
    }

    private static FieldDescriptorProto.Builder addField(
            DescriptorProto.Builder message, String name, int number, String type) {
        var field = message.addFieldBuilder()
                .setName(name)
                .setNumber(number)
                .setLabel(FieldDescriptorProto.Label.LABEL_OPTIONAL);
        return SCALAR.matcher(type).matches()
                ? field.setType(FieldDescriptorProto.Type.valueOf("TYPE_" + type.toUpperCase(Locale.ROOT)))
                : field.setTypeName(type);
    }
}
