package io.barnabas.broker.text;

import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.client.connection.HostPort;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class JsonTest {
    private static String json(Object value) {
        var text = new StringBuilder();
        Json.write(value, text);
        return text.toString();
    }

    @Test
    void fieldsKeepTheirOrderAndTheirNulls() {
        var fields = new LinkedHashMap<Object, Object>();
        fields.put("z", null);
        fields.put(7, Arrays.asList(true, null, (short) 1, (byte) 2, Long.MAX_VALUE, 0.5));
        fields.put("a", List.of(Map.of(), Set.of()));

        assertEquals("{\"z\":null,\"7\":[true,null,1,2,9223372036854775807,0.5],\"a\":[{},[]]}", json(fields));
        assertEquals("null", json(null));
    }

    @Test
    void sizesAreNumbersAndOtherTypesAreTheirText() {
        assertEquals(
                "[2048,\"[::1]:9092\",\"SECONDS\",\"1970-01-01T00:00:00Z\"]",
                json(List.of(new Size(2048), new HostPort("::1", 9092), TimeUnit.SECONDS, Instant.EPOCH)));
    }

    @Test
    void quotesAndControlCharactersAreEscaped() {
        assertEquals("{\"\\\"\":\"\\\\ \\n \\u001B é\"}", json(Map.of("\"", "\\ \n \033 é")));
    }
}
