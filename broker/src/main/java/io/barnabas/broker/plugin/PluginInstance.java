package io.barnabas.broker.plugin;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One object of a user's class, with the steps that Kafka takes for all kinds of plugins. */
public final class PluginInstance implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PluginInstance.class);

    private final PluginLoader loader;
    private final String key;
    private final Object object;

    /** Kafka's registry with the plugin's own metrics; null if it has none. */
    private Object metrics;

    PluginInstance(PluginLoader loader, String key, Object object) {
        this.loader = loader;
        this.key = key;
        this.object = object;
    }

    public Object object() {
        return object;
    }

    /** Whether it has this class or interface, named as for {@link PluginLoader#kafka}. An older kafka-clients may lack it. */
    public boolean is(String kafkaType) {
        try {
            return loader.kafka(kafkaType).type().isInstance(object);
        } catch (PluginException missing) {
            return false;
        }
    }

    /** Passes the settings if the plugin is {@code Configurable}. Closes it if that fails. */
    public PluginInstance configure(Map<String, ?> settings) {
        try {
            if (is("common.Configurable")) {
                loader.kafka("common.Configurable")
                        .method("configure", Map.class)
                        .call(object, new HashMap<>(settings));
            }
            return this;
        } catch (PluginException e) {
            close();
            throw PluginException.of("Configuring " + this, e.getCause());
        }
    }

    /** Lets a {@code Monitorable} plugin register MBeans as {@code kafka.server:type=plugins} (KIP-877). */
    public PluginInstance monitor(Map<String, String> moreTags) {
        if (!is("common.metrics.Monitorable")) {
            return this;
        }
        var reporters = loader.kafka("common.metrics.MetricsReporter");
        var reporter = loader.kafka("common.metrics.JmxReporter").constructor().call();
        var context = loader.kafka("common.metrics.KafkaMetricsContext")
                .constructor(String.class)
                .call("kafka.server");
        reporters
                .method(
                        "contextChange",
                        loader.kafka("common.metrics.MetricsContext").type())
                .call(reporter, context);
        var registry = loader.kafka("common.metrics.Metrics");
        metrics = registry.constructor().call();
        // Each registry has this metric, so two nodes that start in one JVM would race for its MBean.
        var count =
                registry.method("metricName", String.class, String.class).call(metrics, "count", "kafka-metrics-count");
        registry.method("removeMetric", count.getClass()).call(metrics, count);
        registry.method("addReporter", reporters.type()).call(metrics, reporter);

        var tags = new LinkedHashMap<String, String>();
        tags.put("config", key);
        tags.put("class", object.getClass().getSimpleName());
        tags.putAll(moreTags);
        var view = loader.kafka("common.metrics.internals.PluginMetricsImpl")
                .constructor(registry.type(), Map.class)
                .call(metrics, tags);
        loader.kafka("common.metrics.Monitorable")
                .method(
                        "withPluginMetrics",
                        loader.kafka("common.metrics.PluginMetrics").type())
                .call(object, view);
        return this;
    }

    @Override
    public void close() {
        close(object);
        close(metrics);
    }

    private void close(Object part) {
        if (part instanceof AutoCloseable closeable) {
            try {
                loader.call("Closing " + this, () -> {
                    closeable.close();
                    return null;
                });
            } catch (PluginException e) {
                LOG.warn("{}", e.getMessage());
            }
        }
    }

    /** The setting that names it. */
    @Override
    public String toString() {
        return key + "=" + object.getClass().getName();
    }
}
