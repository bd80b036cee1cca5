package io.barnabas.junit;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Says which requests fail, and how, for {@link Barnabas#fault(FaultRule)}. A rule fires once on each broker, unless it
 * has {@link #times} or {@link #always}. Each method returns a new rule.
 *
 * <pre>
 * FaultRule.error(KafkaApi.PRODUCE, KafkaError.NOT_ENOUGH_REPLICAS).topic("orders").times(3)
 * </pre>
 */
public final class FaultRule {
    private final List<String> words;

    private FaultRule(List<String> words) {
        this.words = words;
    }

    /** The request has no effect, and gets the error. In Produce and Fetch, only the selected partitions fail. */
    public static FaultRule error(KafkaApi api, KafkaError error) {
        return of(api, "error", error.name());
    }

    /** The request takes effect, and gets the error. Only for PRODUCE, OFFSET_COMMIT and END_TXN. */
    public static FaultRule errorAfter(KafkaApi api, KafkaError error) {
        return of(api, "error-after", error.name());
    }

    /** The request takes effect, and its connection closes in place of the response. */
    public static FaultRule loseResponse(KafkaApi api) {
        return of(api, "lose-response");
    }

    /** The request has no effect, and its connection closes. */
    public static FaultRule disconnect(KafkaApi api) {
        return of(api, "disconnect");
    }

    /** Each request closes its connection, until the rule is removed. */
    public static FaultRule outage() {
        return new FaultRule(List.of("disconnect")).always();
    }

    /** The request takes effect, and its response waits for 1 ms to 1 hour. */
    public static FaultRule delay(KafkaApi api, Duration time) {
        return of(api, "delay", time.toMillis() + "ms");
    }

    /** The request waits until the rule is removed. It is usually dropped if its client disconnects before that. */
    public static FaultRule hold(KafkaApi api) {
        return of(api, "hold");
    }

    /** Only requests that name this topic. */
    public FaultRule topic(String name) {
        return with("topic", name);
    }

    /** Only requests that name this partition of the {@link #topic}. */
    public FaultRule partition(int index) {
        return with("partition", index);
    }

    /** Only requests that name this group, which a Fetch does not. */
    public FaultRule group(String id) {
        return with("group", id);
    }

    /** Only clients with this {@code client.id}. A star at its end matches any rest. */
    public FaultRule client(String id) {
        return with("client", id);
    }

    /** Only clients that have logged in as this user. */
    public FaultRule user(String name) {
        return with("user", name);
    }

    /** Only requests to this broker. */
    public FaultRule node(int id) {
        return with("node", id);
    }

    /** Fires so often on each broker. */
    public FaultRule times(int count) {
        return with("times", count);
    }

    /** Fires for each matching request, until the rule is removed. */
    public FaultRule always() {
        return words.contains("always") ? this : with("always");
    }

    /** Spares the first matching requests on each broker. */
    public FaultRule skip(int count) {
        return with("skip", count);
    }

    private static FaultRule of(KafkaApi api, String... action) {
        return new FaultRule(List.of(action)).with("api", api);
    }

    private FaultRule with(String key, Object value) {
        return with(key + "=" + Objects.requireNonNull(value, key));
    }

    private FaultRule with(String word) {
        return new FaultRule(Stream.concat(words.stream(), Stream.of(word)).toList());
    }

    List<String> words() {
        return words;
    }

    @Override
    public String toString() {
        return String.join(" ", words);
    }
}
