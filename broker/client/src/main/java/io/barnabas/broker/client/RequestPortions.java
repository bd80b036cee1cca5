package io.barnabas.broker.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.ToIntFunction;

/** Splits what is too much for one request. */
public final class RequestPortions {
    private RequestPortions() {}

    public static <T> List<List<T>> of(Collection<T> items, int most) {
        return of(items, most, item -> 1);
    }

    /** An item that weighs more than the limit gets a portion of its own. */
    public static <T> List<List<T>> of(Collection<T> items, int most, ToIntFunction<T> weight) {
        List<List<T>> portions = new ArrayList<>();
        long sum = 0;
        for (var item : items) {
            sum += weight.applyAsInt(item);
            if (portions.isEmpty() || sum > most) {
                portions.add(new ArrayList<>());
                sum = weight.applyAsInt(item);
            }
            portions.get(portions.size() - 1).add(item);
        }
        return portions;
    }
}
