package io.barnabas.broker.registry.rules;

import java.util.LinkedHashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.UUID;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

import io.barnabas.broker.schema.ParsedSchema;
import io.barnabas.broker.schema.SchemaLibraries;

/**
 * Keeps the parsed schemas and their printed forms that were used last. Any thread; it parses outside its lock.
 * Before it parses or prints, it tells its caller the size of the parsed schema, and the caller may throw.
 */
public final class ParsedSchemaCache {
    private static final int ENTRY_BYTES = 200;

    private record CacheKey(UUID source, Class<?> type, TextForm form) {}

    private record CachedValue(Object value, long bytes) {}

    private final Map<CacheKey, CachedValue> values = new LinkedHashMap<>(16, 0.75f, true);
    private final long maxBytes;
    private long usedBytes;

    public ParsedSchemaCache(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    ParsedSchema parsed(ResolvedSchema schema, LongConsumer admit) {
        var key = new CacheKey(schema.key(), ParsedSchema.class, null);
        var cached = find(key);
        if (cached != null) {
            admit.accept(cached.bytes());
            return (ParsedSchema) cached.value();
        }
        var sizes = new LongSummaryStatistics();
        var parsed = SchemaLibraries.parseStored(schema.source(), admit.andThen(sizes));
        keep(key, new CachedValue(parsed, sizes.getMax()));
        return parsed;
    }

    String text(ResolvedSchema schema, TextForm form, LongConsumer admit) {
        return get(schema, String.class, form, () -> form.print(parsed(schema, admit)), text -> 2L * text.length());
    }

    UUID digest(ResolvedSchema schema, TextForm form, LongConsumer admit) {
        return get(
                schema,
                UUID.class,
                form,
                () -> ResolvedSchema.digestOf(form.print(parsed(schema, admit))),
                digest -> 0);
    }

    private <T> T get(
            ResolvedSchema schema, Class<T> type, TextForm form, Supplier<T> compute, ToLongFunction<T> bytesOf) {
        var key = new CacheKey(schema.key(), type, form);
        var cached = find(key);
        if (cached != null) {
            return type.cast(cached.value());
        }
        var value = compute.get();
        keep(key, new CachedValue(value, ENTRY_BYTES + bytesOf.applyAsLong(value)));
        return value;
    }

    private synchronized CachedValue find(CacheKey key) {
        return values.get(key);
    }

    private synchronized void keep(CacheKey key, CachedValue value) {
        // One huge schema must not push out all others.
        if (value.bytes() > maxBytes / 2 || values.putIfAbsent(key, value) != null) {
            return;
        }
        usedBytes += value.bytes();
        for (var oldest = values.values().iterator(); usedBytes > maxBytes; oldest.remove()) {
            usedBytes -= oldest.next().bytes();
        }
    }
}
