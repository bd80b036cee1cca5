package io.barnabas.broker.mirror;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

import io.barnabas.broker.partition.Partition;
import io.barnabas.metadata.image.MirrorImage;
import io.barnabas.metadata.image.MirrorSource;
import io.barnabas.metadata.image.MirroredTopic;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.mirror.MirrorNoteKind;
import io.barnabas.protocol.mirror.MirrorTopicState;
import io.barnabas.protocol.mirror.WrittenBackBatches;

/**
 * This broker's work for one source. It keeps a {@link MirrorCopy} for each partition of the mirror that this broker
 * leads, and does what is due at intervals. Any thread may call it; the work is done in its {@link MirrorMailbox}.
 */
final class SourceCopier {
    private static final long TICK_MS = 1_000;
    private static final int TICKS_PER_WATCH = 2;
    /** A log that could not be created appears later, without a change of the metadata. */
    private static final int TICKS_PER_REVIEW = 5;

    private final MirrorContext context;
    private final MirrorSource began;
    private final AtomicLong copiedBytes;
    private final MirrorMailbox mailbox;
    private final SourceCluster source;
    private final SourceOffsets offsets;
    private final MirrorFetchers fetchers;
    private final StopRequests stops;
    private final MirrorRate rate = new MirrorRate();
    private final CatchUpEstimate progress = new CatchUpEstimate();
    private final AtomicBoolean reviewPosted = new AtomicBoolean();

    /** Replaced as a whole. */
    private volatile Map<TopicPartition, MirrorCopy> copies = Map.of();

    private long ticks;

    SourceCopier(MirrorContext context, MirrorSource began, AtomicLong copiedBytes) {
        this.context = context;
        this.began = began;
        this.copiedBytes = copiedBytes;
        mailbox = new MirrorMailbox(context.timer(), context.clock());
        source = new SourceCluster(
                began, addresses -> context.connector().apply(began, addresses), mailbox, this::topics, this::relocate);
        offsets = new SourceOffsets(source, mailbox, context.clock());
        stops = new StopRequests(context, mailbox);
        var writer = new MirrorWriter(mailbox, context.clock(), copiedBytes);
        fetchers = new MirrorFetchers(
                source, offsets, writer, rate, mailbox, new CopyGapReports(context, source, mailbox), stops::send);
    }

    void start() {
        mailbox.post(() -> {
            review();
            source.refreshSoon();
            mailbox.postAfter(TICK_MS, this::tick);
        });
    }

    /** Whether the connections of this object are the right ones for a source. */
    boolean serves(MirrorSource now) {
        return now.clusterId().equals(began.clusterId())
                && now.servers().equals(began.servers())
                && now.secured() == began.secured()
                && now.startedMs() == began.startedMs();
    }

    SourceCluster.Contact contact() {
        return source.contact();
    }

    CatchUpEstimate progress() {
        return progress;
    }

    /** Null if there is none yet. */
    MirrorCopy copyOf(Partition partition) {
        var copy = copies.get(partition.name());
        return copy != null && copy.partition == partition ? copy : null;
    }

    /** Follows the metadata that the partitions have applied. */
    void reviewSoon() {
        if (reviewPosted.compareAndSet(false, true)) {
            mailbox.post(() -> {
                reviewPosted.set(false);
                review();
            });
        }
    }

    private void review() {
        var image = context.cluster().image();
        var mirror = image.mirror();
        var now = mirror.source().orElse(null);
        if (mailbox.isClosed() || now == null || !serves(now)) {
            return;
        }
        var before = copies;
        var next = new LinkedHashMap<TopicPartition, MirrorCopy>();
        long copying = 0;
        for (var topic : mirror.topics()) {
            // After "mirror back", writes at the source are expected, so they are not watched as late writes.
            int count = topic.state() == MirrorTopicState.CLOSED || topic.state() == MirrorTopicState.RETURNED
                    ? 0
                    : image.topics().byId(topic.topicId()).partitionCount();
            copying += topic.state() == MirrorTopicState.COPYING ? count : 0;
            for (int index = 0; index < count; index++) {
                var partition = MirrorDescription.ledHere(context.partitions(), topic, index);
                if (partition != null) {
                    next.put(partition.name(), copyFor(partition, topic, mirror));
                }
            }
        }
        copies = next;
        for (var copy : before.values()) {
            if (next.get(copy.name()) != copy) {
                copy.ended = true;
                fetchers.place(copy);
            }
        }
        long led = next.values().stream()
                .filter(copy -> copy.state == MirrorTopicState.COPYING)
                .count();
        rate.limit((double) now.rateBytes() * Math.max(1, led) / Math.max(1, copying), mailbox.steadyMs());
        next.values().forEach(fetchers::place);
    }

    private MirrorCopy copyFor(Partition partition, MirroredTopic topic, MirrorImage mirror) {
        var known = copyOf(partition);
        int epoch = partition.leadership().epoch();
        if (known != null && known.leaderEpoch == epoch && known.state == topic.state()) {
            return known;
        }
        var copy = new MirrorCopy(
                partition,
                epoch,
                topic.state(),
                new MirrorRules(partition.name(), topic.sourceTopicId(), topic.firstEpoch(), mirror.firstProducerId()),
                topic.fromOffset(partition.name().partition()),
                new FollowerLead(context.maxLagMs(), mailbox.steadyMs()),
                mailbox.nowMs());
        copy.writtenBack = mirror.note(MirrorNoteKind.WAY_BACK, topic.name())
                .filter(note -> note.topicId().equals(topic.topicId()) && note.producerId() >= 0)
                .map(note -> new WrittenBackBatches(
                        note.producerId(),
                        Math.max(0, topic.movedAt(partition.name().partition()))))
                .orElse(null);
        if (known != null && copy.writtenBack == null) {
            copy.inherit(known);
        }
        return copy;
    }

    private Collection<String> topics() {
        var names = new TreeSet<String>();
        copies.keySet().forEach(name -> names.add(name.topic()));
        return names;
    }

    /** Called with each new metadata of the source. */
    private void relocate(int witness) {
        long nowMs = mailbox.steadyMs();
        for (var copy : copies.values()) {
            if (copy.wantsRecords() && source.locate(copy) instanceof MirrorVerdict.Stop stop) {
                copy.doubt = copy.doubt == null ? new MissingPartitionReports(nowMs) : copy.doubt;
                if (copy.doubt.isConfirmedBy(witness, source.brokerIds(), nowMs)) {
                    fetchers.stop(copy, stop.reason());
                }
            } else {
                copy.doubt = null;
            }
            fetchers.place(copy);
        }
    }

    private void tick() {
        mailbox.postAfter(TICK_MS, this::tick);
        ticks++;
        if (ticks % TICKS_PER_REVIEW == 0) {
            review();
        }
        if (ticks % TICKS_PER_WATCH == 0) {
            offsets.watchEnds(copies.values());
        }
        source.refreshIfOld();
        for (var copy : copies.values()) {
            if (copy.stopReason != null) {
                stops.send(copy);
            }
        }
        progress.sample(mailbox.steadyMs(), copiedBytes.get(), lag());
    }

    private long lag() {
        long lag = 0;
        for (var copy : copies.values()) {
            if (copy.state == MirrorTopicState.COPYING) {
                if (copy.sourceEnd < 0 || copy.isSilent(mailbox.nowMs())) {
                    return CatchUpEstimate.UNKNOWN;
                }
                lag += Math.max(0, copy.sourceEnd - copy.logEnd());
            }
        }
        return lag;
    }

    /** Closes the connections, and begins no more writes. */
    void close() {
        mailbox.close();
        source.peers().close();
    }
}
