package io.barnabas.broker.schema;

import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
        long estimate = SchemaLibraries.parsedBytes(source);

        // The first parse loads classes, and other threads may allocate meanwhile. Both only add to a measurement.
        long held = Long.MAX_VALUE;
        for (int i = 0; i < 5 && held > estimate; i++) {
            held = heldBytes(source);
        }

        assertTrue(held <= estimate, held + " bytes, but the estimate is " + estimate);
    }
}
