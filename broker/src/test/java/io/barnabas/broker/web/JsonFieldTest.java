package io.barnabas.broker.web;

import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

class JsonFieldTest {
    private static final String ORDER = """
            {"name":"top","customer":{"name":"Ada","names":["x"]},"lines":[{"price":19.90},{"price":[7]}],"pay":{"shop.Card":{"no":1}}}""";

    private static List<String> valuesOf(String path, String json) {
        var values = new ArrayList<String>();
        assertFalse(new JsonField(path).anyMatches(UTF_8.encode(json), value -> !values.add(value)));
        return values;
    }

    @Test
    void aFieldHasTheValuesBelowItAndNoOthers() {
        assertEquals(List.of("top"), valuesOf("name", ORDER));
        assertEquals(List.of("Ada"), valuesOf("customer.name", ORDER));
        assertEquals(List.of("Ada", "x"), valuesOf("customer", ORDER));
        assertEquals(List.of("19.90", "7"), valuesOf("lines.price", ORDER));
        assertEquals(List.of("1"), valuesOf("pay.shop.Card.no", ORDER));
        assertEquals(List.of(), valuesOf("custom", ORDER));
        assertEquals(List.of(), valuesOf("name", "name"));
    }
}
