package io.barnabas.metadata.image;

import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.barnabas.protocol.metadata.ConfigRecord;
import org.pcollections.TreePMap;

/** All configs that were set at run time, by resource. Immutable. */
public final class ConfigsImage {
    static final ConfigsImage EMPTY = new ConfigsImage(TreePMap.empty(), 0);

    /** The types of resources that can have configs, with their ids in the protocol. */
    public enum ResourceType {
        TOPIC(2),
        BROKER(4),
        BROKER_LOGGER(8),
        CLIENT_METRICS(16),
        GROUP(32);

        private final byte id;

        ResourceType(int id) {
            this.id = (byte) id;
        }

        public byte id() {
            return id;
        }

        /** The type with this id; null if there is none. */
        public static ResourceType of(byte id) {
            return switch (id) {
                case 2 -> TOPIC;
                case 4 -> BROKER;
                case 8 -> BROKER_LOGGER;
                case 16 -> CLIENT_METRICS;
                case 32 -> GROUP;
                default -> null;
            };
        }
    }

    /**
     * The key of a map, which is sorted because clients can choose names with the same hash code. Its methods are written by
     * hand, because the JVM links the generated methods of a record at their first use, which would delay each start.
     */
    private record Resource(ResourceType type, String name) implements Comparable<Resource> {
        @Override
        public int compareTo(Resource other) {
            return type == other.type ? name.compareTo(other.name) : type.compareTo(other.type);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Resource resource && type == resource.type && name.equals(resource.name);
        }

        @Override
        public int hashCode() {
            return 31 * type.hashCode() + name.hashCode();
        }
    }

    private final TreePMap<Resource, TreePMap<String, String>> configs;
    private final long heapBytes;

    private ConfigsImage(TreePMap<Resource, TreePMap<String, String>> configs, long heapBytes) {
        this.configs = configs;
        this.heapBytes = heapBytes;
    }

    /** The {@link HeapWeight} of all configs. */
    public long heapBytes() {
        return heapBytes;
    }

    /** The {@link HeapWeight} of the configs of some resources. Searches all resources. */
    public long heapBytes(ResourceType type, Predicate<String> names) {
        long bytes = 0;
        for (var entry : configs.entrySet()) {
            var resource = entry.getKey();
            if (resource.type() == type && names.test(resource.name())) {
                bytes += weight(resource.name(), entry.getValue());
            }
        }
        return bytes;
    }

    private static long weight(String resource, Map<String, String> values) {
        long bytes = 0;
        for (var config : values.entrySet()) {
            bytes += HeapWeight.ofConfig(resource, config.getKey(), config.getValue());
        }
        return bytes;
    }

    /** The configs of a resource, by name; empty if none are set. Unmodifiable. */
    public Map<String, String> of(ResourceType type, String name) {
        return configs.getOrDefault(new Resource(type, name), TreePMap.empty());
    }

    /** The names of all resources of a type with at least one config, sorted. Searches all resources. */
    public SortedSet<String> names(ResourceType type) {
        var names = new TreeSet<String>();
        for (var resource : configs.keySet()) {
            if (resource.type() == type) {
                names.add(resource.name());
            }
        }
        return names;
    }

    ConfigsImage with(ConfigRecord record) {
        var type = ResourceType.of(record.resourceType());
        if (type == null) {
            throw new MetadataException("A config belongs to a resource of the unknown type " + record.resourceType()
                    + ": the metadata log was written by a newer version.");
        }
        var resource = new Resource(type, record.resourceName());
        var values = configs.getOrDefault(resource, TreePMap.empty());
        var old = values.get(record.name());
        long nextBytes = heapBytes
                - (old == null ? 0 : HeapWeight.ofConfig(resource.name(), record.name(), old))
                + (record.value() == null ? 0 : HeapWeight.of(record));
        values = record.value() == null ? values.minus(record.name()) : values.plus(record.name(), record.value());
        return new ConfigsImage(values.isEmpty() ? configs.minus(resource) : configs.plus(resource, values), nextBytes);
    }

    ConfigsImage without(ResourceType type, String name) {
        var values = of(type, name);
        return values.isEmpty()
                ? this
                : new ConfigsImage(configs.minus(new Resource(type, name)), heapBytes - weight(name, values));
    }

    Stream<ConfigRecord> records() {
        return configs.entrySet().stream()
                .flatMap(resource -> resource.getValue().entrySet().stream().map(config -> new ConfigRecord()
                        .resourceType(resource.getKey().type().id())
                        .resourceName(resource.getKey().name())
                        .name(config.getKey())
                        .value(config.getValue())));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ConfigsImage that && configs.equals(that.configs);
    }

    @Override
    public int hashCode() {
        return configs.hashCode();
    }
}
