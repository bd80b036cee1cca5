package io.barnabas.broker.tier;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.tier.StoreRetention.RetentionKey;
import io.barnabas.metadata.image.BrokerImage;
import io.barnabas.protocol.message.NodeReportResponse.RetentionReport;
import io.barnabas.protocol.tier.StoreLayout;
import io.barnabas.storage.remote.ObjectStore;
import io.barnabas.storage.runtime.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the cluster's {@link StoreRetention}. Each broker keeps a {@link RetentionNote} in the store, and the highest value
 * of each key holds, so no single file shortens it. A broker whose file lacks a key notes the highest value that it
 * finds. Thread-safe. The methods that take a layout block, and need one whose mark was just verified.
 */
public final class RetentionNotes {
    static final long CHECK_MS = TimeUnit.HOURS.toMillis(1);
    /** How long deletions wait for a broker that is down and has no current note. */
    static final long PATIENCE_MS = 2 * CHECK_MS;
    /** A note lapses, so that a broker that was never removed does not keep backups for ever. */
    static final long VALID_MS = TimeUnit.DAYS.toMillis(7);

    private static final Logger LOG = LoggerFactory.getLogger(RetentionNotes.class);
    private static final long RENEWAL_MS = TimeUnit.DAYS.toMillis(1);
    /** A new broker may write its note before this broker learns of it. So a note younger than this is kept. */
    private static final long REGISTRATION_MS = TimeUnit.MINUTES.toMillis(1);

    private static final int MAX_NOTES = 100_000;
    private static final byte[] TEXT =
            "The name of this object says how long a broker wants backups and uploads kept.\n"
                    .getBytes(StandardCharsets.UTF_8);

    private final ObjectStore store;
    private final Clock clock;
    private final BrokerConfig file;
    private final Supplier<Collection<BrokerImage>> registeredBrokers;
    private volatile StoreRetention last;
    private volatile boolean hasRead;
    private volatile boolean lacksRunningBroker;

    // Guarded by this object.
    private final Map<RetentionKey, Long> lastWarned = new EnumMap<>(RetentionKey.class);
    private final SilentBrokers silentBrokers = new SilentBrokers();

    RetentionNotes(
            ObjectStore store, Clock clock, BrokerConfig file, Supplier<Collection<BrokerImage>> registeredBrokers) {
        this.store = store;
        this.clock = clock;
        this.file = file;
        this.registeredBrokers = registeredBrokers;
        last = StoreRetention.of(key -> key.valueIn(file));
    }

    /** As it was last read. That is good for planning a deletion, but not for deleting. */
    StoreRetention last() {
        return last;
    }

    /**
     * For the {@code cluster status} of release 0.6.0, which judges the way back to 0.5.0. That deletes by the file alone.
     *
     * @param mayHaveNotes false if the cluster has no folder in the store yet
     */
    public List<RetentionReport> report(boolean mayHaveNotes) {
        boolean isKnown = hasRead || !mayHaveNotes;
        var kept = last;
        return Stream.of(RetentionKey.values())
                .map(key -> new RetentionReport()
                        .name(key.toString())
                        .inFile(key.valueIn(file))
                        .inCluster(isKnown ? kept.get(key) : -1))
                .toList();
    }

    /** Brings this broker's note up to date, and reads those of the others. */
    synchronized StoreRetention read(StoreLayout layout) throws IOException {
        return adopt(exchange(layout));
    }

    /**
     * Like {@link #read}, for the one broker that deletes backups and deleted topics. It also deletes the notes that have
     * lapsed. Empty while a broker may still note a longer retention.
     */
    public synchronized Optional<StoreRetention> settle(StoreLayout layout) throws IOException {
        var notes = exchange(layout);
        var registered = List.copyOf(registeredBrokers.get());
        if (silentBrokers.areAwaited(silent(registered, notes), clock.steadyMs())) {
            adopt(notes);
            return Optional.empty();
        }
        delete(notes, note -> hasLapsed(note) || isOfRemovedBroker(note, registered));
        return Optional.of(adopt(notes));
    }

    private boolean isOfRemovedBroker(RetentionNote note, List<BrokerImage> registered) {
        return ageMs(note) >= REGISTRATION_MS
                && registered.stream().noneMatch(broker -> broker.id() == note.brokerId());
    }

    /** Whether a running broker had no current note when the notes were last read. */
    boolean lacksRunningBroker() {
        return lacksRunningBroker;
    }

    private List<BrokerImage> silent(Collection<BrokerImage> registered, List<RetentionNote> notes) {
        return registered.stream()
                .filter(broker -> notes.stream().noneMatch(note -> note.brokerId() == broker.id() && !hasLapsed(note)))
                .toList();
    }

    private boolean hasLapsed(RetentionNote note) {
        return ageMs(note) >= VALID_MS;
    }

    /** Returns all notes, of which one is this broker's. */
    private List<RetentionNote> exchange(StoreLayout layout) throws IOException {
        var notes = list(layout);
        var wanted = StoreRetention.of(key -> key.isSetIn(file) ? key.valueIn(file) : highest(key, notes));
        var own = notes.stream()
                .filter(note -> isOwn(note) && note.retention().equals(wanted) && ageMs(note) < RENEWAL_MS)
                .findFirst()
                .orElseGet(() -> RetentionNote.of(layout, file.nodeId(), clock.nowMs(), wanted));
        if (!notes.contains(own)) {
            store.put(own.key(), TEXT);
            notes.add(own);
        }
        delete(notes, note -> isOwn(note) && !note.equals(own));
        return notes;
    }

    private List<RetentionNote> list(StoreLayout layout) throws IOException {
        var notes = new ArrayList<RetentionNote>();
        store.list(layout.retention(), page -> {
            page.forEach(object -> RetentionNote.ofKey(layout, object.key()).ifPresent(notes::add));
            if (notes.size() > MAX_NOTES) {
                throw new IOException("The folder " + layout.retention() + " has more than " + MAX_NOTES + " objects");
            }
            return true;
        });
        return notes;
    }

    /** Removes them from the list too. */
    private void delete(List<RetentionNote> notes, Predicate<RetentionNote> which) throws IOException {
        for (var note : notes.stream().filter(which).toList()) {
            store.delete(List.of(note.key()));
            notes.remove(note);
        }
    }

    private StoreRetention adopt(List<RetentionNote> notes) {
        var found = StoreRetention.of(key -> highest(key, notes));
        for (var key : RetentionKey.values()) {
            var before = lastWarned.put(key, found.get(key));
            if (found.get(key) > key.valueIn(file)
                    && !Long.valueOf(found.get(key)).equals(before)) {
                warn(key, found.get(key), notes);
            }
        }
        last = found;
        hasRead = true;
        lacksRunningBroker = silent(registeredBrokers.get(), notes).stream().anyMatch(broker -> !broker.fenced());
        return found;
    }

    private void warn(RetentionKey key, long value, List<RetentionNote> notes) {
        var holders = new TreeSet<Integer>();
        notes.stream().filter(note -> note.retention().get(key) == value).forEach(note -> holders.add(note.brokerId()));
        LOG.warn(
                "The cluster keeps {}={}, which the brokers {} have noted in the store, although the file of this broker {}."
                        + " Set the same value in the files of all brokers. Only that shortens it",
                key,
                value,
                holders,
                key.isSetIn(file) ? "says " + key.valueIn(file) : "lacks the key");
    }

    private long highest(RetentionKey key, List<RetentionNote> notes) {
        return notes.stream().mapToLong(note -> note.retention().get(key)).reduce(key.valueIn(file), Math::max);
    }

    private boolean isOwn(RetentionNote note) {
        return note.brokerId() == file.nodeId();
    }

    /** A note from a clock that was far ahead must lapse too. */
    private long ageMs(RetentionNote note) {
        return Math.abs(clock.nowMs() - note.timeMs());
    }
}
