package io.barnabas.broker.quota;

import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

import io.barnabas.broker.quota.QuotaUsages.Share;
import io.barnabas.broker.request.ClientQuotas;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.metadata.image.QuotaEntity;
import io.barnabas.protocol.message.ApiKey;

/**
 * Measures what clients use of their quotas on this node, and says how long they must pause. Methods that return a
 * {@link ThrottleTime} return null for none. Any thread.
 */
public final class ClientMeter implements ClientQuotas {
    private static final double PERCENT_PER_NANO = 100 / 1e9;

    private final Map<QuotaType, QuotaUsages> pots = new EnumMap<>(QuotaType.class);
    private final Set<Runnable> paused = ConcurrentHashMap.newKeySet();
    private final QuotaWindows windows;
    private final LongSupplier nowMs;
    private final ThrottleReport report;

    /** @param nowMs a time that only moves forward */
    ClientMeter(QuotaWindows windows, QuotaWindows ofMutations, Telemetry telemetry, LongSupplier nowMs) {
        this.windows = windows;
        this.nowMs = nowMs;
        for (var type : QuotaType.values()) {
            pots.put(type, new QuotaUsages(type, type == QuotaType.MUTATION ? ofMutations : windows, nowMs));
        }
        report = new ThrottleReport(telemetry, paused::size, nowMs);
        pots.values().forEach(ofType -> telemetry.declare(ofType::listMetrics));
    }

    /** Applies these quotas from now on, and returns whether any of them is for users or client ids. */
    boolean use(Map<QuotaEntity, Map<String, Double>> quotas) {
        pots.values().forEach(ofType -> ofType.use(quotas));
        paused.forEach(Runnable::run);
        return pots.values().stream().anyMatch(QuotaUsages::hasRules);
    }

    private Share share(QuotaType type, RequestContext context) {
        var ofType = pots.get(type);
        return ofType.hasRules() ? ofType.share(context.principal().name(), context.clientId()) : null;
    }

    /** Counts the bytes of a Produce request. */
    public ThrottleTime produced(RequestContext context, int bytes) {
        var share = share(QuotaType.PRODUCE, context);
        return share == null ? null : begin(share.pot().add(bytes, share.limit()), QuotaType.PRODUCE, context, share);
    }

    /** Counts the time for which a request has occupied threads. */
    public ThrottleTime worked(RequestContext context, long nanos) {
        var share = share(QuotaType.REQUEST, context);
        if (share == null) {
            return null;
        }
        report.worked(nanos);
        long ms = share.pot().add(nanos * PERCENT_PER_NANO, share.limit());
        return begin(Math.min(ms, windows.lengthMs()), QuotaType.REQUEST, context, share);
    }

    /** The pause for a throttle time that a handler, or the controller, has put into a response. */
    public ThrottleTime told(RequestContext context, int ms) {
        if (ms <= 0) {
            return null;
        }
        boolean isFetch = context.api() == ApiKey.FETCH || context.api() == ApiKey.SHARE_FETCH;
        var type = isFetch ? QuotaType.FETCH : QuotaType.MUTATION;
        var share = share(type, context);
        return share == null ? pause(ms, type, context, Double.POSITIVE_INFINITY) : begin(ms, type, context, share);
    }

    /**
     * The quota that is charged only after a request like this has had its effect, besides that of request time; null
     * if there is none. Only a pause enforces such a quota.
     */
    public static QuotaType chargedAfterwards(RequestContext context) {
        return switch (context.api()) {
            case PRODUCE -> QuotaType.PRODUCE;
            case CREATE_TOPICS, CREATE_PARTITIONS, DELETE_TOPICS -> mayBeRefused(context) ? null : QuotaType.MUTATION;
            default -> null;
        };
    }

    /** Whether the client knows the error THROTTLING_QUOTA_EXCEEDED (KIP-599). */
    private static boolean mayBeRefused(RequestContext context) {
        return switch (context.api()) {
            case CREATE_TOPICS -> context.apiVersion() >= 6;
            case DELETE_TOPICS -> context.apiVersion() >= 5;
            default -> context.apiVersion() >= 3;
        };
    }

    /** What is left of the pauses of those who share this client's quota. A new connection must wait for it. */
    public ThrottleTime inherited(QuotaType type, RequestContext context) {
        var share = share(type, context);
        return share == null ? null : pause(share.pot().pauseLeftMs(share.limit()), type, context, share.limit());
    }

    /** Whether a pause is longer than the time over which its quota is measured. */
    public boolean isLong(ThrottleTime pause) {
        return pause.ms() > pots.get(pause.type()).windows().allMs();
    }

    private static ThrottleTime begin(long ms, QuotaType type, RequestContext context, Share share) {
        var pause = pause(ms, type, context, share.limit());
        if (pause != null) {
            share.pot().paused(pause.ms(), share.limit());
        }
        return pause;
    }

    private static ThrottleTime pause(long ms, QuotaType type, RequestContext context, double limit) {
        return ms <= 0
                ? null
                : new ThrottleTime(asInt(ms), type, context.principal().name(), context.clientId(), limit);
    }

    private static int asInt(long ms) {
        return (int) Math.min(ms, Integer.MAX_VALUE);
    }

    /** Counts a throttled request in the metrics, and warns of a very long pause. */
    public void throttled(ThrottleTime pause) {
        report.throttled(pause);
    }

    /** Whether the quota that caused a pause has been raised or removed. */
    public boolean isLifted(ThrottleTime pause) {
        return pots.get(pause.type()).limit(pause.user(), pause.clientId()) > pause.limit();
    }

    /** Runs a task of a paused connection whenever the quotas change. The task must not block. */
    public void watch(Runnable changed) {
        paused.add(changed);
    }

    public void unwatch(Runnable changed) {
        paused.remove(changed);
    }

    @Override
    public int maxFetchBytes(RequestContext context) {
        double limit = pots.get(QuotaType.FETCH).limit(context.principal().name(), context.clientId());
        return Double.isInfinite(limit) ? Integer.MAX_VALUE : (int) (limit * (windows.completedMs() / 1_000.0));
    }

    @Override
    public int fetchThrottleMs(RequestContext context, IntSupplier responseBytes) {
        var time = share(QuotaType.REQUEST, context);
        long ms = time == null ? 0 : Math.min(time.pot().excessMs(time.limit()), windows.lengthMs());
        var share = share(QuotaType.FETCH, context);
        if (share != null) {
            int bytes = responseBytes.getAsInt();
            ms = Math.max(ms, share.pot().addIfWithin(bytes, share.limit(), ms == 0));
            if (ms > 0 && bytes / share.limit() * 1_000 > windows.allMs() + windows.lengthMs()) {
                report.neverFits(pause(ms, QuotaType.FETCH, context, share.limit()), bytes);
            }
        }
        return asInt(ms);
    }

    @Override
    public Mutations mutations(RequestContext context) {
        var share = share(QuotaType.MUTATION, context);
        return share == null ? Mutations.UNLIMITED : new MutationsOfRequest(share, mayBeRefused(context));
    }

    private final class MutationsOfRequest implements Mutations {
        private final Share share;
        private final boolean refuses;
        private volatile long throttledUntilMs = nowMs.getAsLong();

        MutationsOfRequest(Share share, boolean refuses) {
            this.share = share;
            this.refuses = refuses;
        }

        @Override
        public boolean take(int partitions) {
            long ms = refuses
                    ? share.pot().takeUnlessOverdrawn(partitions, share.limit())
                    : share.pot().take(partitions, share.limit());
            if (ms > 0) {
                throttledUntilMs = nowMs.getAsLong() + asInt(ms);
            }
            return ms == 0 || !refuses;
        }

        /** The time that the change took to commit counts as part of the pause. */
        @Override
        public int throttleMs() {
            return asInt(Math.max(0, throttledUntilMs - nowMs.getAsLong()));
        }
    }
}
