package io.barnabas.broker.audit;

import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

import io.barnabas.broker.client.WebUiClientIds;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.logging.AuditOutput;
import io.barnabas.broker.logging.AuditOutput.QueueShare;
import io.barnabas.broker.logging.JsonLineFormatter;
import io.barnabas.broker.pool.AddressGroups;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.text.Json;
import io.barnabas.protocol.pacing.LogRateLimit;
import io.barnabas.protocol.pacing.LogRateLimit.Rate;
import io.barnabas.storage.runtime.Clock;

/**
 * The audit log of a node. It numbers the lines, and limits those that need no permission, so that they cannot crowd out
 * a change. docs/reference/audit.md has the format. Any thread; nothing waits for a disk.
 */
public final class AuditTrail implements AutoCloseable {
    private static final Rate FEW_OF_ONE = new Rate(100, 10_000);
    private static final Rate FEW_OF_ALL = new Rate(1_000, 1_000);
    private static final Rate MANY_OF_ONE = new Rate(1_000, 1_000);
    private static final Rate MANY_OF_ALL = new Rate(5_000, 500);
    private static final Rate RESERVE_OF_ONE = new Rate(100, 60_000);
    private static final Rate NO_LIMIT = new Rate(1, 0);

    /** A longer line counts as several. */
    private static final int BYTES_OF_ONE_LINE = 1 << 10;

    /** No name in Kafka's protocol is longer. */
    private static final int MAX_NAME_CHARS = Short.MAX_VALUE;

    private static final int MAX_VALUES_CHARS = 32 << 10;
    private static final int MAX_BULK_NAME_CHARS = 256;
    private static final int MAX_BULK_VALUES_CHARS = 1 << 10;

    public static final AuditTrail OFF = new AuditTrail(0, null, new LongAdder(), Clock.SYSTEM);

    private final int nodeId;
    private final Clock clock;
    private final long startedMs;
    /** Null if the log is off. */
    private final AuditOutput output;

    private final LogRateLimit failedLogins;
    private final LogRateLimit refusalsWithoutLogin;
    private final LogRateLimit refusals;
    private final LogRateLimit doubts;
    private final LogRateLimit routine;
    /** Comes before {@link #doubts} and {@link #routine}, which a few users together can use up. */
    private final LogRateLimit reserves;
    /** The other changes get their lines too, but not the last room in a queue. */
    private final LogRateLimit firstChanges;

    private final LongAdder omitted;

    private long number;
    private long reportedOmitted;

    AuditTrail(int nodeId, AuditOutput output, LongAdder omitted, Clock clock) {
        this.nodeId = nodeId;
        this.output = output;
        this.omitted = omitted;
        this.clock = clock;
        startedMs = clock.nowMs();
        failedLogins = new LogRateLimit(FEW_OF_ONE, FEW_OF_ALL, clock::nanoTime);
        refusalsWithoutLogin = new LogRateLimit(FEW_OF_ONE, FEW_OF_ALL, clock::nanoTime);
        refusals = new LogRateLimit(FEW_OF_ONE, FEW_OF_ALL, clock::nanoTime);
        doubts = new LogRateLimit(MANY_OF_ONE, MANY_OF_ALL, clock::nanoTime);
        routine = new LogRateLimit(MANY_OF_ONE, MANY_OF_ALL, clock::nanoTime);
        reserves = new LogRateLimit(RESERVE_OF_ONE, NO_LIMIT, clock::nanoTime);
        firstChanges = new LogRateLimit(MANY_OF_ONE, NO_LIMIT, clock::nanoTime);
    }

    public static AuditTrail of(BrokerConfig config, Telemetry telemetry, Clock clock) {
        var setting = config.text("audit.log.enable").orElseThrow();
        if (setting.equals("auto") ? !config.isSecured() : setting.equals("false")) {
            return OFF;
        }
        var lost = LostAuditLines.reportedTo(telemetry, clock);
        var omitted = telemetry.counter(
                "barnabas_audit_omitted_events_total", "Events that were too frequent to get a line in the audit log");
        return new AuditTrail(config.nodeId(), AuditOutput.open(lost::add), omitted, clock);
    }

    public boolean isOn() {
        return output != null;
    }

    /** Each connection has its own. */
    public RepeatedRequests newRepetitions() {
        return new RepeatedRequests(clock::nanoTime);
    }

    public void changed(AuditActor actor, AuditedChange change) {
        if (!isOn()) {
            return;
        }
        var user = actor.user();
        var result = change.outcome().result();
        boolean hasLine;
        if (result == AuditOutcome.AuditResult.REFUSED) {
            hasLine = tryWrite(refusals, user, actor, change, QueueShare.BULK);
        } else if (result == AuditOutcome.AuditResult.DONE && !change.isRoutine()) {
            if (!tryWrite(firstChanges, user, actor, change, QueueShare.WHOLE)) {
                write(actor, change, QueueShare.BUSY);
            }
            hasLine = true;
        } else {
            hasLine = tryWrite(reserves, user, actor, change, QueueShare.WHOLE)
                    || (result == AuditOutcome.AuditResult.DONE
                            ? tryWrite(routine, user, actor, change, QueueShare.BUSY)
                            : tryWrite(doubts, user, actor, change, QueueShare.BULK));
        }
        if (!hasLine) {
            omitted.increment();
        }
    }

    /**
     * Writes the line of a failed authentication, unless there are too many.
     *
     * @param reason has no secret, and no name that belongs to no user, which may be a password in the wrong field
     */
    public void failedLogin(AuditActor actor, String reason) {
        var outcome = new AuditOutcome(AuditOutcome.AuditResult.REFUSED, null);
        var change = new AuditedChange("Authenticate", null, null, outcome, () -> Map.of("reason", reason), false);
        writeByAddress(failedLogins, actor, change);
    }

    /** Writes the line of what anybody can ask for, unless there are too many from the same address. */
    public void refusedWithoutLogin(AuditActor actor, AuditedChange change) {
        writeByAddress(refusalsWithoutLogin, actor, change);
    }

    private void writeByAddress(LogRateLimit limit, AuditActor actor, AuditedChange change) {
        if (isOn() && !tryWrite(limit, AddressGroups.of(actor.address()), actor, change, QueueShare.BULK)) {
            omitted.increment();
        }
    }

    private boolean tryWrite(
            LogRateLimit limit, String subject, AuditActor actor, AuditedChange change, QueueShare share) {
        if (!limit.tryTake(subject)) {
            return false;
        }
        limit.charge(subject, (write(actor, change, share) - 1) / BYTES_OF_ONE_LINE);
        return true;
    }

    /** Writes one line, and returns its size in bytes. */
    private int write(AuditActor actor, AuditedChange change, QueueShare share) {
        var result = change.outcome().result();
        boolean isDone = result == AuditOutcome.AuditResult.DONE;
        var limits = new AuditValues(isDone ? MAX_VALUES_CHARS : MAX_BULK_VALUES_CHARS);
        // A request has the name of a group once, but can have a line with it for each of its entries.
        int nameChars = isDone && share == QueueShare.WHOLE ? MAX_NAME_CHARS : MAX_BULK_NAME_CHARS;
        var values = change.values().get();
        var fields = AuditValues.of(
                "action", change.action(),
                "type", change.type(),
                "name", limits.shortened(change.name(), nameChars),
                "result", result.name().toLowerCase(Locale.ROOT),
                "error", change.outcome().error(),
                "user", limits.shortened(actor.user(), isDone ? MAX_NAME_CHARS : nameChars),
                "address", actor.address().getHostAddress(),
                "browser", WebUiClientIds.browserOf(actor.clientId()).orElse(null),
                "listener", actor.listener(),
                "clientId", limits.shortened(actor.clientId(), MAX_BULK_NAME_CHARS),
                "values", values.isEmpty() ? null : limits.bounded(values),
                "cut", limits.isCut() ? true : null);
        var json = new StringBuilder();
        Json.write(fields, json);
        return append(json.substring(1), share);
    }

    /** @param rest the other fields, and the closing brace */
    private synchronized int append(String rest, QueueShare share) {
        long newlyOmitted = omitted.sum() - reportedOmitted;
        reportedOmitted += newlyOmitted;
        number++;
        return output.write(
                AuditOutput.LINE_START + number + ",\"time\":\"" + JsonLineFormatter.timeOf(clock.nowMs())
                        + "\",\"node\":"
                        + nodeId + ",\"run\":" + startedMs + (newlyOmitted > 0 ? ",\"omitted\":" + newlyOmitted : "")
                        + "," + rest,
                share);
    }

    /** Ends the lines of this run with one that says so. Without it, missing lines at the end would show no gap. */
    @Override
    public synchronized void close() {
        if (number > 0) {
            append("\"action\":\"Stop\"}", QueueShare.WHOLE);
            output.close();
        }
    }
}
