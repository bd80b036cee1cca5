package io.barnabas.broker.client.schema.codec;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.barnabas.broker.client.schema.SchemaException;
import io.barnabas.broker.client.schema.SchemaSource;
import io.barnabas.broker.client.schema.SchemaType;

/**
 * Protobuf, with or without the path of its message before it: a count and so many indexes, or one 0 for the first
 * message. No message begins with a byte below 8, so a short path is never mistaken.
 *
 * @param chosen the message of data without a path; null for the first one
 * @param usesPaths whether a path is written, and outranks the chosen message
 */
record ProtobufCodec(FileDescriptor file, Descriptor chosen, boolean usesPaths) implements FormatCodec {
    private static final int LOWEST_TAG = 8;

    static ProtobufCodec of(SchemaSource source) throws IOException {
        var file = ProtoFiles.of(source);
        if (file.getMessageTypes().isEmpty()) {
            throw new IOException("it has no message");
        }
        return new ProtobufCodec(file, null, true);
    }

    ProtobufCodec ofMessage(String name, boolean withPath) {
        if (name == null) {
            return new ProtobufCodec(file, null, withPath);
        }
        var all = withNested(file.getMessageTypes()).toList();
        var message = all.stream()
                .filter(each -> ("." + each.getFullName()).endsWith("." + name))
                .min(Comparator.comparingInt(each -> each.getFullName().length()))
                .orElseThrow(() -> new SchemaException("The schema has no message " + name + ". It has "
                        + all.stream().map(Descriptor::getFullName).collect(Collectors.joining(", ")) + "."));
        return new ProtobufCodec(file, message, withPath);
    }

    private static Stream<Descriptor> withNested(List<Descriptor> messages) {
        return messages.stream().flatMap(message -> Stream.concat(Stream.of(message), withNested(nested(message))));
    }

    /** A path does not count the entries of maps. */
    private static List<Descriptor> nested(Descriptor message) {
        return message.getNestedTypes().stream()
                .filter(type -> !type.getOptions().getMapEntry())
                .toList();
    }

    @Override
    public SchemaType type() {
        return SchemaType.PROTOBUF;
    }

    @Override
    public String decode(byte[] data) throws IOException {
        if (data.length > 0) {
            try {
                var in = CodedInputStream.newInstance(data);
                var message = readPath(in, data[0]);
                return ProtobufToJson.convert(message, Arrays.copyOfRange(data, in.getTotalBytesRead(), data.length));
            } catch (IOException e) {
                if (isPath(data[0])) {
                    throw e;
                }
            }
        }
        return ProtobufToJson.convert(withoutPath(), data);
    }

    private static boolean isPath(byte first) {
        return Byte.toUnsignedInt(first) < LOWEST_TAG;
    }

    private Descriptor withoutPath() {
        return chosen != null ? chosen : file.getMessageTypes().get(0);
    }

    private Descriptor readPath(CodedInputStream in, byte first) throws IOException {
        var message = file.getMessageTypes().get(0);
        var choices = file.getMessageTypes();
        boolean followsPath = chosen == null || usesPaths;
        for (int left = in.readSInt32(); left != 0; left--) {
            int index = in.readSInt32();
            if (left > 0 && index >= 0 && index < choices.size()) {
                message = choices.get(index);
                choices = nested(message);
            } else if (left < 0 || followsPath || !isPath(first)) {
                throw new IOException("its path names a message that the schema does not have");
            }
        }
        return followsPath ? message : chosen;
    }

    @Override
    public byte[] encode(JsonInput input) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = CodedOutputStream.newInstance(bytes);
        if (usesPaths) {
            var path = new ArrayList<Integer>();
            for (var step = withoutPath(); step != null; step = step.getContainingType()) {
                path.add(
                        0,
                        (step.getContainingType() == null ? file.getMessageTypes() : nested(step.getContainingType()))
                                .indexOf(step));
            }
            if (path.equals(List.of(0))) {
                path.clear();
            }
            out.writeSInt32NoTag(path.size());
            for (int index : path) {
                out.writeSInt32NoTag(index);
            }
        }
        new JsonToProtobuf().convert(withoutPath(), input).writeTo(out);
        out.flush();
        return bytes.toByteArray();
    }
}
