package io.barnabas.broker.admin;

import java.util.Locale;
import java.util.function.Supplier;
import java.util.regex.Pattern;

import io.barnabas.broker.telemetry.BeanType;
import io.barnabas.broker.telemetry.KafkaMetric;
import io.barnabas.broker.telemetry.MetricSink;
import io.barnabas.broker.telemetry.MetricSource;
import io.barnabas.metadata.image.FeaturesImage;
import io.barnabas.metadata.image.MetadataImage;

/** The cluster's feature levels, as a node knows them. */
public record FeatureSeries(Supplier<MetadataImage> image) implements MetricSource {
    private static final BeanType LOADER = BeanType.server("MetadataLoader");
    private static final KafkaMetric METADATA_VERSION =
            LOADER.intGauge("CurrentMetadataVersion", "Level of metadata.version");
    private static final KafkaMetric LEVEL =
            LOADER.by("featureName").gauge("FinalizedLevel", Short.class, "Level of a feature that is on");
    private static final Pattern NEXT_WORD = Pattern.compile("\\.([a-z])");

    @Override
    public Object version() {
        return features();
    }

    @Override
    public void list(MetricSink sink) {
        sink.add(METADATA_VERSION, () -> features().level(FeaturesImage.METADATA_VERSION));
        for (var name : features().levels().keySet()) {
            var camelCase =
                    NEXT_WORD.matcher(name).replaceAll(word -> word.group(1).toUpperCase(Locale.ROOT));
            sink.add(LEVEL, () -> features().level(name), camelCase);
        }
    }

    private FeaturesImage features() {
        return image.get().features();
    }
}
