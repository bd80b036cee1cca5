package io.barnabas.broker.text;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.jr.ob.JSON;
import com.fasterxml.jackson.jr.ob.JacksonJrExtension;
import com.fasterxml.jackson.jr.ob.api.ExtensionContext;
import com.fasterxml.jackson.jr.ob.api.ReaderWriterProvider;
import com.fasterxml.jackson.jr.ob.api.ValueWriter;
import com.fasterxml.jackson.jr.ob.impl.JSONWriter;

/** Writes values as JSON. */
public final class Json {
    private static final JSON WRITER = JSON.builder()
            .enable(JSON.Feature.WRITE_NULL_PROPERTIES)
            .register(new JacksonJrExtension() {
                @Override
                protected void register(ExtensionContext context) {
                    context.appendProvider(new OwnTypes());
                }
            })
            .build();

    /** A value that is JSON already. */
    public record Verbatim(String json) {}

    private Json() {}

    /** @param value null, a number, a boolean, or a Map or Iterable of values; everything else is written as a string */
    public static void write(Object value, StringBuilder to) {
        try {
            to.append(WRITER.asString(value));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Without this, jackson-jr would write ids and addresses as objects with their properties. */
    private static final class OwnTypes extends ReaderWriterProvider implements ValueWriter {
        @Override
        public ValueWriter findValueWriter(JSONWriter context, Class<?> type) {
            boolean isOfJson = type == Boolean.class
                    || Number.class.isAssignableFrom(type)
                    || Map.class.isAssignableFrom(type)
                    || Iterable.class.isAssignableFrom(type);
            return isOfJson ? null : this;
        }

        @Override
        public void writeValue(JSONWriter context, JsonGenerator out, Object value) throws IOException {
            if (value instanceof Size size) {
                out.writeNumber(size.bytes());
            } else if (value instanceof Verbatim verbatim) {
                out.writeRawValue(verbatim.json());
            } else {
                out.writeString(value.toString());
            }
        }

        @Override
        public Class<?> valueType() {
            return Object.class;
        }
    }
}
