package io.barnabas.broker.balance;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

import io.barnabas.broker.telemetry.Telemetry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs and counts what the automatic balance does. One thread at a time logs. */
final class BalanceJournal {
    private static final List<String> EVENTS = List.of("begun", "finished", "cancelled", "given_up");

    private static final Logger LOG = LoggerFactory.getLogger(BalanceJournal.class);

    private final Map<Count, LongAdder> counts = new ConcurrentHashMap<>();
    private String sentence = "";
    private List<Integer> silent = List.of();

    /** Names a counter. The event is one of {@link #EVENTS}. */
    private record Count(Cause cause, String event) {}

    /** Counts from now on. */
    void countIn(Telemetry telemetry) {
        for (var cause : Cause.values()) {
            for (var event : EVENTS) {
                var counter = telemetry.counter(
                        "barnabas_balance_events_total",
                        "What has happened to automatic moves",
                        "cause",
                        cause.label(),
                        "event",
                        event);
                counts.put(new Count(cause, event), counter);
            }
        }
    }

    void accepted(Step step) {
        if (step.request().cancels()) {
            LOG.warn("Automatic balance: cancelled the move of {}. {}", step.partition(), step.reason());
            if (step.move() != null) {
                count(step.move(), "given_up");
            }
        } else {
            var move = step.move().move();
            LOG.info(
                    "Automatic balance: moving {} from {} to {}, {} bytes to copy. {}",
                    step.partition(),
                    move.before(),
                    move.after(),
                    move.bytes(),
                    step.reason());
            count(step.move(), "begun");
        }
    }

    void doubtful(Step step) {
        LOG.info(
                "Automatic balance: it is not known whether the move of {} was {}. {}",
                step.partition(),
                step.request().cancels() ? "cancelled" : "begun",
                step.reason());
    }

    void finished(OwnMove move) {
        LOG.info(
                "Automatic balance: {} is on {} now",
                move.partition(),
                move.move().after());
        count(move, "finished");
    }

    void cancelledByOthers(OwnMove move) {
        LOG.info(
                "Automatic balance: somebody has cancelled or replaced the move of {}. The partition is left alone for"
                        + " auto.balance.pause.ms",
                move.partition());
        count(move, "cancelled");
    }

    /** Logs only what has changed. */
    void state(Status status, List<Integer> silentBrokers) {
        if (!status.sentence().equals(sentence)) {
            sentence = status.sentence();
            if (status.state() == Status.State.BLOCKED) {
                LOG.warn("Automatic balance: {}", sentence);
            } else if (status.state() != Status.State.OFF) {
                LOG.info("Automatic balance: {}", sentence);
            }
        }
        if (!silent.containsAll(silentBrokers)) {
            LOG.warn(
                    "Automatic balance: brokers {} do not report their disks, so their free space is not considered."
                            + " They run an older release, or auto.balance.enable is not set for them",
                    silentBrokers);
        }
        silent = silentBrokers;
    }

    private void count(OwnMove move, String event) {
        counts.computeIfAbsent(new Count(move.cause(), event), unexported -> new LongAdder())
                .increment();
    }
}
