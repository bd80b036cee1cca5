package io.barnabas.broker.tier;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.protocol.pacing.LogRateLimit;
import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.storage.remote.LogChangedException;
import io.barnabas.storage.runtime.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What currently fails in tiered storage, for the log and the health check. Thread-safe. */
public final class StoreProblems {
    private static final Logger LOG = LoggerFactory.getLogger(StoreProblems.class);
    private static final long SAID_AGAIN_MS = 30_000;
    /** Nothing repeats a read whose consumer has gone, or the start of a follower that has found another way. */
    private static final long FORGOTTEN_MS = TimeUnit.MINUTES.toMillis(2);

    /** The kinds of work, with the words that begin a sentence about their failure. */
    public enum StoreWork {
        CHECK("Cannot use"),
        UPLOAD("Cannot upload"),
        READ("Cannot read the uploaded records of"),
        DELETE("Cannot delete the old uploads of"),
        RESTART("Cannot take over the uploaded records of"),
        FOLLOW("Cannot start the follower at the tiered end of"),
        COMMIT("Cannot commit the log start of"),
        BACKUP("Cannot back up"),
        RESTORE("Cannot copy the restored records of"),
        VERIFY("Cannot check the uploads of"),
        REPAIR("Has not repaired");

        private final String failure;

        StoreWork(String failure) {
            this.failure = failure;
        }

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** One failure. Its subject is a partition, or the store. */
    public record StoreProblem(StoreWork work, String subject, String reason, long lastSeenMs) {
        public String sentence() {
            return work.failure + " " + subject + ": " + reason;
        }
    }

    private record ProblemKey(StoreWork work, String subject) {}

    private final Map<ProblemKey, StoreProblem> problems = new LinkedHashMap<>();
    private final Clock clock;
    private final LogRateLimit lines;

    public StoreProblems(Clock clock) {
        this.clock = clock;
        lines = new LogRateLimit(
                new LogRateLimit.Rate(1, SAID_AGAIN_MS),
                new LogRateLimit.Rate(StoreWork.values().length, SAID_AGAIN_MS),
                clock::nanoTime);
    }

    /**
     * Notes how a piece of work has ended.
     *
     * @param thrown null if it has succeeded
     */
    public void note(StoreWork work, Object subject, Throwable thrown) {
        var failure = CompletableFutures.unwrap(thrown);
        var key = new ProblemKey(work, subject.toString());
        if (failure == null) {
            solved(key);
        } else if (failure instanceof LogChangedException) {
            LOG.debug("{} of {} begins again: {}", work, subject, failure.getMessage());
        } else {
            boolean isExpected = failure instanceof IOException || failure instanceof CorruptRecordsException;
            var reason = isExpected
                    ? Objects.toString(failure.getMessage(), failure.toString()).replaceFirst("\\.$", "")
                    : failure.toString();
            var problem = new StoreProblem(work, key.subject, reason, clock.steadyMs());
            synchronized (this) {
                problems.put(key, problem);
            }
            if (!isExpected && lines.tryTake(failure.getClass())) {
                LOG.error("{}, which is unexpected", problem.sentence(), failure);
            } else if (isExpected && lines.tryTake(work)) {
                LOG.warn("{}. This broker keeps trying", problem.sentence());
            }
        }
    }

    private synchronized void solved(ProblemKey key) {
        if (problems.remove(key) != null && problems.isEmpty()) {
            LOG.info("Tiered storage works again");
        }
    }

    /** The subject has no work of this kind any more. */
    synchronized void forget(StoreWork work, Object subject) {
        problems.remove(new ProblemKey(work, subject.toString()));
    }

    /** The oldest first. */
    public synchronized List<StoreProblem> all() {
        long nowMs = clock.steadyMs();
        problems.values()
                .removeIf(each -> (each.work == StoreWork.READ || each.work == StoreWork.FOLLOW)
                        && nowMs - each.lastSeenMs > FORGOTTEN_MS);
        return List.copyOf(problems.values());
    }

    public synchronized Optional<StoreProblem> of(StoreWork work, Object subject) {
        return Optional.ofNullable(problems.get(new ProblemKey(work, subject.toString())));
    }
}
