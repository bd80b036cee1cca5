package io.barnabas.broker.quota;

import java.util.ArrayList;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.barnabas.broker.quota.QuotaRules.Rule;
import io.barnabas.broker.telemetry.MetricSink;
import io.barnabas.metadata.image.QuotaEntity;

/** The rules and the pots of one type of quota. Any thread. */
final class QuotaUsages {
    private static final int MAX_NAME_CHARS = 100;
    /** So many pots have metrics. Those of invented client ids get what the others leave. */
    static final int MAX_LISTED = 1_000;

    private final QuotaType type;
    private final QuotaWindows windows;
    private final Supplier<QuotaUsage> fresh;
    private final RecentlyUsed<Owner, QuotaUsage> ofKnown = new RecentlyUsed<>();
    /**
     * Kept apart, so that invented client ids cannot push out the pot of a user. Losing one of these gives a client no
     * more than a new id does.
     */
    private final RecentlyUsed<Owner, QuotaUsage> ofInvented = new RecentlyUsed<>();

    private volatile QuotaRules rules;

    /** A client's limit, and the pot that is measured against it. */
    record Share(double limit, QuotaUsage pot) {}

    /** Comparable, so that names with equal hash codes do not slow the map down. An empty name stands for all. */
    private record Owner(String user, String clientId) implements Comparable<Owner> {
        @Override
        public int compareTo(Owner other) {
            int byUser = user.compareTo(other.user);
            return byUser != 0 ? byUser : clientId.compareTo(other.clientId);
        }
    }

    QuotaUsages(QuotaType type, QuotaWindows windows, LongSupplier nowMs) {
        this.type = type;
        this.windows = windows;
        this.fresh = () -> new QuotaUsage(windows, nowMs);
        this.rules = new QuotaRules(type, Map.of());
    }

    QuotaWindows windows() {
        return windows;
    }

    void use(Map<QuotaEntity, Map<String, Double>> quotas) {
        rules = new QuotaRules(type, quotas);
        ofKnown.removeIf(this::hasNoQuota);
        ofInvented.removeIf(this::hasNoQuota);
    }

    /** A shortened client id cannot find its rule, so it keeps its pot while there is any. */
    private boolean hasNoQuota(Owner owner) {
        return owner.clientId().length() > MAX_NAME_CHARS
                ? rules.isEmpty()
                : rules.find(owner.user(), owner.clientId()) == null;
    }

    boolean hasRules() {
        return !rules.isEmpty();
    }

    void listMetrics(MetricSink sink) {
        var listed = new ArrayList<>(ofKnown.latest(MAX_LISTED));
        listed.addAll(ofInvented.latest(MAX_LISTED - listed.size()));
        var series = QuotaSeries.of(type);
        var byOwner = new TreeMap<Owner, QuotaUsage>();
        // A client id that has got or lost a quota of its own has a pot of each kind, and uses only one.
        listed.forEach(pot -> byOwner.merge(
                pot.getKey(), pot.getValue(), (one, other) -> one.perSecond() >= other.perSecond() ? one : other));
        byOwner.forEach((owner, pot) -> series.list(owner.user(), owner.clientId(), pot, sink));
    }

    int size() {
        return ofKnown.size() + ofInvented.size();
    }

    /** Infinite for a client without this quota. */
    double limit(String user, String clientId) {
        Rule rule = rules.find(user, clientId);
        return rule == null ? Double.POSITIVE_INFINITY : rule.limit();
    }

    /** Null for a client without this quota. */
    Share share(String user, String clientId) {
        Rule rule = rules.find(user, clientId);
        if (rule == null) {
            return null;
        }
        var owner = new Owner(rule.perUser() ? user : "", rule.perClientId() ? shortened(clientId) : "");
        return new Share(rule.limit(), (rule.forAnyClientId() ? ofInvented : ofKnown).get(owner, fresh));
    }

    /** A client id may have 32 KiB. */
    private static String shortened(String name) {
        return name.length() <= MAX_NAME_CHARS ? name : name.substring(0, MAX_NAME_CHARS) + name.hashCode();
    }
}
