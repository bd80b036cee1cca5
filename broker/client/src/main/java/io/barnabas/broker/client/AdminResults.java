package io.barnabas.broker.client;

import java.util.Collections;
import java.util.Comparator;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

/** A result or an error for each partition or group of a call. */
public record AdminResults<K, V>(SortedMap<K, V> found, SortedMap<K, ErrorCode> failed) {
    public AdminResults() {
        this(new TreeMap<>(), new TreeMap<>());
    }

    /** Takes what a node has answered about one key. */
    public void put(K key, short errorCode, V value) {
        if (errorCode == ErrorCode.NONE.code()) {
            found.put(key, value);
            failed.remove(key);
        } else {
            failed.put(key, ErrorCode.of(errorCode));
        }
    }

    /** Forgets the keys with this error, and returns them. */
    public SortedSet<K> takeFailed(ErrorCode error) {
        var keys = new TreeSet<>(failed.keySet());
        keys.removeIf(key -> failed.get(key) != error);
        failed.keySet().removeAll(keys);
        return keys;
    }

    /**
     * Returns the results, or throws an error. A permanent one goes first, so that nobody waits in vain.
     *
     * @param subject the words before the key in the sentence, such as "The offsets of"
     */
    public SortedMap<K, V> orThrow(String subject) {
        if (failed.isEmpty()) {
            return found;
        }
        var key = Collections.min(
                failed.keySet(), Comparator.comparing(each -> ErrorCategories.isTemporary(failed.get(each))));
        var error = failed.get(key);
        throw new ApiException(error, subject + " " + key + " cannot be read: " + error.message());
    }
}
