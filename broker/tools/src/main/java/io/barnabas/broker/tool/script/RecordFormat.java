package io.barnabas.broker.tool.script;

import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.record.Record;
import io.barnabas.protocol.record.TimestampType;

import static java.nio.charset.StandardCharsets.UTF_8;

/** How {@code kafka-console-consumer.sh} prints a record: columns that properties turn on and off. */
final class RecordFormat implements ConsoleLoop.Formatter {
    private final PrintStream out;
    private final Map<String, String> properties;
    private final ByteBuffer separator;
    private final ByteBuffer end;
    private final ByteBuffer headersSeparator;
    private final ByteBuffer nothing;
    private final UnaryOperator<ByteBuffer> keys;
    private final UnaryOperator<ByteBuffer> values;
    private final UnaryOperator<ByteBuffer> headerValues;

    /** @throws UnsupportedOperationException for a deserializer that is not supported */
    RecordFormat(ScriptCall call, Map<String, String> properties) {
        this.properties = properties;
        out = call.out();
        separator = text("key.separator", "\t");
        end = text("line.separator", "\n");
        headersSeparator = text("headers.separator", ",");
        nothing = text("null.literal", "null");
        keys = TextDeserializers.of(call, properties, "key.deserializer");
        values = TextDeserializers.of(call, properties, "value.deserializer");
        headerValues = TextDeserializers.of(call, properties, "headers.deserializer");
    }

    private ByteBuffer text(String property, String otherwise) {
        return UTF_8.encode(properties.getOrDefault(property, otherwise));
    }

    private boolean has(String column) {
        return properties
                .getOrDefault("print." + column, column.equals("value") ? "true" : "false")
                .trim()
                .equalsIgnoreCase("true");
    }

    @Override
    public void print(TopicPartition partition, Record record, TimestampType type) {
        List<Runnable> columns = new ArrayList<>();
        if (has("timestamp")) {
            columns.add(() ->
                    out.print(record.timestamp() < 0 ? "NO_TIMESTAMP" : type.configName() + ":" + record.timestamp()));
        }
        if (has("partition")) {
            columns.add(() -> out.print("Partition:" + partition.partition()));
        }
        if (has("offset")) {
            columns.add(() -> out.print("Offset:" + record.offset()));
        }
        if (has("delivery")) {
            columns.add(() -> out.print("Delivery:NOT_PRESENT"));
        }
        if (has("epoch")) {
            columns.add(() -> out.print("Epoch:NOT_PRESENT"));
        }
        if (has("headers")) {
            columns.add(() -> printHeaders(record));
        }
        if (has("key")) {
            columns.add(() -> write(record.key(), keys));
        }
        if (has("value")) {
            columns.add(() -> write(record.value(), values));
        }
        for (int i = 0; i < columns.size(); i++) {
            columns.get(i).run();
            write(i < columns.size() - 1 ? separator : end);
        }
    }

    private void printHeaders(Record record) {
        if (record.headers().isEmpty()) {
            out.print("NO_HEADERS");
        }
        for (int i = 0; i < record.headers().size(); i++) {
            var header = record.headers().get(i);
            if (i > 0) {
                write(headersSeparator);
            }
            write(header.key());
            out.write(':');
            write(header.value(), headerValues);
        }
    }

    private void write(ByteBuffer bytes, UnaryOperator<ByteBuffer> deserializer) {
        write(bytes == null ? nothing : deserializer.apply(bytes));
    }

    private void write(ByteBuffer bytes) {
        if (bytes.hasArray()) {
            out.write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
        } else {
            byte[] copy = new byte[bytes.remaining()];
            bytes.duplicate().get(copy);
            out.write(copy, 0, copy.length);
        }
    }
}
