package io.barnabas.broker.schema;

import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.UnknownFieldSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The registry admits a schema by an estimate, which must cover what the parsed schema really holds. */
@Tag("slow")
class ParsedSizeTest {
    private static final int ITEMS = 2_000;

    /** The serial collector leaves some garbage in place, except at every fourth run. */
    private static long liveBytes() {
        var memory = ManagementFactory.getMemoryMXBean();
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            memory.gc();
            least = Math.min(least, memory.getHeapMemoryUsage().getUsed());
        }
        return least;
    }

    private static long heldBytes(SchemaSource source) {
        long before = liveBytes();
        var parsed = SchemaLibraries.parseStored(source);
        try {
            return liveBytes() - before;
        } finally {
            Reference.reachabilityFence(parsed);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            JSON     | {"oneOf":[                              | {"const":#},                       | {}]}
            JSON     | {"enum":[                               | #.1,                               | 0]}
            JSON     | {"enum":[                               | [[[[#]]]],                         | 0]}
            AVRO     | {"type":"record","name":"R","fields":[  | {"name":"a#","type":"int"},        | {"name":"z","type":"R"}]}
            AVRO     | {"type":"int","x":[                     | {"":{}},                           | 0]}
            PROTOBUF | syntax="proto3";                        | message M#{int32 a=1;int32 b=2;}   | ''
            PROTOBUF | syntax="proto3";message M{              | map<int32,M> a#=#;                 | }
            PROTOBUF | syntax="proto3";message M{              | M a#=#[deprecated=true];           | }
            PROTOBUF | syntax="proto3";                        | message M#{}                       | package LONG;
            PROTOBUF | syntax="proto3";message LONG{           | M a#=#;                            | }message M{}
            PROTOBUF | syntax="proto3";                        | option (a#)PATH=1;                 | message M{}
            PROTOBUF | syntax="proto3";message M{              | M a#=#[OPTIONS(a)=1];              | }
            """)
    void theEstimateIsNotTooLow(SchemaType type, String start, String item, String end) {
        var text = IntStream.rangeClosed(1, ITEMS)
                .mapToObj(i -> item.replace("#", Integer.toString(i)))
                .collect(Collectors.joining("", start, end))
                .replace("LONG", "n".repeat(900))
                .replace("PATH", ".a".repeat(90))
                .replace("OPTIONS", "(a)=1,".repeat(80));
        var source = new SchemaSource(type, text, Map.of());
        assertCovered(source);
        // The descriptor of so many options would be too long.
        if (type == SchemaType.PROTOBUF && !item.matches(".*(PATH|OPTIONS).*") && !start.contains("LONG")) {
            assertCovered(
                    new SchemaSource(type, SchemaLibraries.parseStored(source).serializedText(), Map.of()));
        }
    }

    /** Each byte of the packed option becomes a line with the option's name. */
    @Test
    void whatADescriptorTakesOncePrintedIsToldBeforehand() {
        var name = "n".repeat(400);
        var declared = "import 'google/protobuf/descriptor.proto';"
                + " extend google.protobuf.FileOptions { repeated int32 " + name + " = 5000 [packed = true]; }";
        var values = UnknownFieldSet.Field.newBuilder().addLengthDelimited(ByteString.copyFrom(new byte[ITEMS]));
        var file = FileDescriptorProto.newBuilder().setName("a.proto").addDependency("options.proto");
        file.getOptionsBuilder()
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(5000, values.build())
                        .build());
        var source = descriptor(file.build().toByteString(), Map.of("options.proto", declared));
        var told = new ArrayList<Long>();

        var printed = SchemaLibraries.parseStored(source, told::add).canonicalText();

        assertTrue(told.get(0) < printed.length(), told::toString);
        assertTrue(told.get(1) > printed.length(), told::toString);
        assertEquals(
                SchemaLibraries.parsedBytes(new SchemaSource(SchemaType.PROTOBUF, printed, source.references())),
                told.get(2));
    }

    /** A group of unknown fields may hold what looks like a damaged message. */
    @Test
    void noPartOfADescriptorHidesTheRest() {
        var file = FileDescriptorProto.newBuilder().setName("a.proto");
        IntStream.range(0, ITEMS).forEach(i -> file.addMessageTypeBuilder().setName("M" + i));
        var plain = file.build().toByteString();
        var afterGroup = ByteString.fromHex("7b2201ff7c").concat(plain);
        var inSet = FileDescriptorSet.newBuilder().addFile(file).build().toByteString();

        for (var bytes : List.of(afterGroup, inSet)) {
            assertTrue(SchemaLibraries.parsedBytes(descriptor(bytes, Map.of()))
                    >= SchemaLibraries.parsedBytes(descriptor(plain, Map.of())));
        }
    }

    /** Protobuf keeps each value that an enum lacks, also in a field that has only one. */
    @Test
    void aFieldThatRepeatsItselfIsCountedEachTime() {
        var unknownType = UnknownFieldSet.Field.newBuilder();
        IntStream.range(0, ITEMS).forEach(i -> unknownType.addVarint(99));
        var file = FileDescriptorProto.newBuilder().setName("a.proto");
        file.addMessageTypeBuilder()
                .addFieldBuilder()
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(FieldDescriptorProto.TYPE_FIELD_NUMBER, unknownType.build())
                        .build());

        long estimate = SchemaLibraries.parsedBytes(descriptor(file.build().toByteString(), Map.of()));

        assertTrue(estimate > 100L * ITEMS, () -> estimate + " bytes");
    }

    private static SchemaSource descriptor(ByteString bytes, Map<String, String> references) {
        return new SchemaSource(
                SchemaType.PROTOBUF, Base64.getEncoder().encodeToString(bytes.toByteArray()), references);
    }

    private static void assertCovered(SchemaSource source) {
        long estimate = SchemaLibraries.parsedBytes(source);

        // The first parse loads classes, and other threads may allocate meanwhile. Both only add to a measurement.
        long held = Long.MAX_VALUE;
        for (int i = 0; i < 5 && held > estimate; i++) {
            held = heldBytes(source);
        }

        assertTrue(held <= estimate, held + " bytes, but the estimate is " + estimate);
    }
}
