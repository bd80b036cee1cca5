package io.barnabas.broker.schema.codec;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MessageOptions;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.DescriptorProtos.UninterpretedOption.NamePart;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;

/** What the declarations of a Protobuf file have in common, although their classes share no interface. */
final class ProtoDeclarations {
    /** The end of a range that reaches {@code max}. A message's ranges exclude their end, an enum's include it. */
    static final int END_OF_FIELD_NUMBERS = 1 << 29;

    private static final int PARTS_OF_A_MESSAGE = 3;
    private static final int UNINTERPRETED = MessageOptions.UNINTERPRETED_OPTION_FIELD_NUMBER;

    private ProtoDeclarations() {}

    /** Visits the file and all within it, outer ones first, each with the full name of what encloses it. */
    static void forEach(FileDescriptorProto.Builder file, BiConsumer<String, Message.Builder> visitor) {
        visit(file.getPackage(), List.of(file), visitor);
    }

    private static void visit(
            String scope, List<? extends Message.Builder> declarations, BiConsumer<String, Message.Builder> visitor) {
        for (var declaration : declarations) {
            visitor.accept(scope, declaration);
            if (declaration instanceof FileDescriptorProto.Builder file) {
                visit(scope, file.getMessageTypeBuilderList(), visitor);
                visit(scope, file.getEnumTypeBuilderList(), visitor);
                visit(scope, file.getExtensionBuilderList(), visitor);
                visit(scope, file.getServiceBuilderList(), visitor);
            } else if (declaration instanceof DescriptorProto.Builder message) {
                var inner = fullName(scope, message.getName());
                visit(inner, message.getFieldBuilderList(), visitor);
                visit(inner, message.getOneofDeclBuilderList(), visitor);
                visit(inner, message.getNestedTypeBuilderList(), visitor);
                visit(inner, message.getEnumTypeBuilderList(), visitor);
                visit(inner, message.getExtensionBuilderList(), visitor);
                visit(scope, message.getExtensionRangeBuilderList(), visitor);
            } else if (declaration instanceof EnumDescriptorProto.Builder type) {
                visit(scope, type.getValueBuilderList(), visitor);
            } else if (declaration instanceof ServiceDescriptorProto.Builder service) {
                visit(scope, service.getMethodBuilderList(), visitor);
            }
        }
    }

    /** Counts the parts of a descriptor at all levels, which is a measure of the heap that linking it takes. */
    static int countParts(Message declaration) {
        if (declaration instanceof FieldDescriptorProto) {
            // Most parts are fields. They have no lists, and looking for some takes reflection.
            return 1;
        }
        int count = declaration instanceof DescriptorProto ? PARTS_OF_A_MESSAGE : 1;
        for (var value : declaration.getAllFields().values()) {
            if (value instanceof List<?> list) {
                count += list.stream()
                        .mapToInt(each -> each instanceof Message part ? countParts(part) : 1)
                        .sum();
            }
        }
        return count;
    }

    static String fullName(String scope, String name) {
        return scope.isEmpty() ? name : scope + "." + name;
    }

    static String simpleName(String fullName) {
        return fullName.substring(fullName.lastIndexOf('.') + 1);
    }

    /** Replaces the options of each declaration that has some. The function also gets the scope. */
    static void replaceOptions(FileDescriptorProto.Builder file, BiFunction<String, Message, Message> replacement) {
        forEach(file, (scope, declaration) -> {
            var field = optionsField(declaration);
            if (declaration.hasField(field)) {
                var options = replacement.apply(scope, (Message) declaration.getField(field));
                declaration.clearField(field);
                if (options.getSerializedSize() > 0) {
                    declaration.setField(field, options);
                }
            }
        });
    }

    static void addOption(Message.Builder declaration, UninterpretedOption option) {
        var options = declaration.getFieldBuilder(optionsField(declaration));
        options.addRepeatedField(options.getDescriptorForType().findFieldByNumber(UNINTERPRETED), option);
    }

    static List<UninterpretedOption> uninterpreted(Message options) {
        return ((List<?>) options.getField(options.getDescriptorForType().findFieldByNumber(UNINTERPRETED)))
                .stream().map(UninterpretedOption.class::cast).toList();
    }

    static Message withUninterpreted(Message options, List<UninterpretedOption> list) {
        return options.toBuilder()
                .setField(options.getDescriptorForType().findFieldByNumber(UNINTERPRETED), list)
                .buildPartial();
    }

    static NamePart namePart(String name, boolean isExtension) {
        return NamePart.newBuilder()
                .setNamePart(name)
                .setIsExtension(isExtension)
                .build();
    }

    static UninterpretedOption option(List<NamePart> name, String value) {
        return UninterpretedOption.newBuilder()
                .addAllName(name)
                .setAggregateValue(value)
                .build();
    }

    static String nameOf(UninterpretedOption option) {
        return option.getNameList().stream()
                .map(part -> part.getIsExtension() ? "(" + part.getNamePart() + ")" : part.getNamePart())
                .collect(Collectors.joining("."));
    }

    private static FieldDescriptor optionsField(Message.Builder declaration) {
        return declaration.getDescriptorForType().findFieldByName("options");
    }
}
