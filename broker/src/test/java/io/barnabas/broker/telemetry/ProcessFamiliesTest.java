package io.barnabas.broker.telemetry;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

class ProcessFamiliesTest {
    @ParameterizedTest
    @CsvSource({
        "jvm_memory_bytes_used, jvm_memory_used_bytes",
        "jvm_memory_bytes_committed, jvm_memory_committed_bytes",
        "jvm_memory_bytes_max, jvm_memory_max_bytes",
        "jvm_classes_currently_loaded, jvm_classes_loaded",
        "jvm_gc_collection_seconds_count, jvm_gc_collections_total",
        "jvm_gc_collection_seconds_sum, jvm_gc_collection_seconds_total"
    })
    void aSecondNameHasTheSameLabelsAndValues(String first, String second) {
        Map<String, Map<List<String>, Double>> values = new ProcessFamilies()
                .collect().stream()
                        .flatMap(family -> family.samples.stream())
                        .collect(Collectors.groupingBy(
                                sample -> sample.name,
                                Collectors.toMap(sample -> sample.labelValues, sample -> sample.value)));

        assertNotNull(values.get(first));
        assertEquals(values.get(first), values.get(second));
    }
}
