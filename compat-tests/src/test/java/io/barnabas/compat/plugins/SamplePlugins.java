package io.barnabas.compat.plugins;

import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.compat.plugins.sample.PublicTopicsAuthorizer;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.immutable.ImmutableMap;
import org.pcollections.PMap;

/** The plugins of the package {@code sample}. Kafka finds them on its class path, and ignores {@code plugin.path}. */
public final class SamplePlugins {
    private SamplePlugins() {}

    /** Adds a {@code plugin.path} with the samples, kafka-clients, and the jars of these classes. */
    public static Map<String, String> with(Map<String, String> settings, Class<?>... fromMoreJars) {
        var all = new HashMap<>(settings);
        all.put(
                "plugin.path",
                Stream.concat(Stream.of(SamplePlugins.class, Configurable.class), Stream.of(fromMoreJars))
                        .map(type -> placeOf(type).toString())
                        .collect(Collectors.joining(",")));
        return all;
    }

    /** The jar or the folder from which a class comes. */
    public static Path placeOf(Class<?> type) {
        return Path.of(URI.create(
                type.getProtectionDomain().getCodeSource().getLocation().toString()));
    }

    /** Adds a subclass of Kafka's authorizer, with kafka-metadata, kafka-server-common and pcollections. */
    public static Map<String, String> withAuthorizerSubclass(Map<String, String> settings) {
        var all = with(settings, StandardAuthorizer.class, ImmutableMap.class, PMap.class);
        all.put("authorizer.class.name", PublicTopicsAuthorizer.class.getName());
        return all;
    }
}
