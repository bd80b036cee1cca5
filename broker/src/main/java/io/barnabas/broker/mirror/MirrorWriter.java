package io.barnabas.broker.mirror;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

import io.barnabas.broker.mirror.MirrorRules.Position;
import io.barnabas.protocol.message.FetchResponse.PartitionData;
import io.barnabas.storage.runtime.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores what the source has sent for a partition, on its worker. The records stay in the buffer of the response. */
final class MirrorWriter {
    private static final Logger LOG = LoggerFactory.getLogger(MirrorManager.class);

    private final MirrorMailbox mailbox;
    private final Clock clock;
    private final AtomicLong copiedBytes;

    MirrorWriter(MirrorMailbox mailbox, Clock clock, AtomicLong copiedBytes) {
        this.mailbox = mailbox;
        this.clock = clock;
        this.copiedBytes = copiedBytes;
    }

    /**
     * Precondition: the copy is busy.
     *
     * @param asked the position in the request
     * @param done called once, in the mailbox, when nothing refers to the records any more. An Append has been carried out
     */
    void take(MirrorCopy copy, Position asked, PartitionData data, Consumer<MirrorVerdict> done) {
        new Write(copy, asked, data, done).begin();
    }

    private final class Write {
        private final MirrorCopy copy;
        private final Position asked;
        private final PartitionData data;
        private final Consumer<MirrorVerdict> done;
        private final AtomicBoolean finished = new AtomicBoolean();

        Write(MirrorCopy copy, Position asked, PartitionData data, Consumer<MirrorVerdict> done) {
            this.copy = copy;
            this.asked = asked;
            this.data = data;
            this.done = done;
        }

        void begin() {
            onWorker(this::judge);
        }

        private void onWorker(Runnable step) {
            var worker = copy.partition.worker();
            worker.execute(() -> {
                try {
                    step.run();
                } catch (RuntimeException | Error e) {
                    LOG.error("Cannot store the source's records of {}. They will be fetched again", copy.name(), e);
                    // In the next drain, because this one may still write records from the buffer of the response.
                    worker.execute(() -> refuse(e.toString()));
                }
            });
        }

        private void judge() {
            var at = copy.position();
            if (copy.ended || mailbox.isClosed() || at.offset() != asked.offset()) {
                refuse("the partition has changed meanwhile");
                return;
            }
            var verdict = copy.rules.judge(at, data);
            if (!(verdict instanceof MirrorVerdict.Append append)) {
                finish(verdict);
            } else if (append.restartAt() == MirrorRules.NONE) {
                var endangered = copy.transactions.endangeredBy(append.batches(), copy.partition.log(), clock.nowMs());
                if (endangered.isEmpty()) {
                    append(append);
                } else {
                    finish(new MirrorVerdict.AskForTransactions(endangered));
                }
            } else {
                copy.partition.mirroring().restartAt(append.restartAt(), copy.leaderEpoch, refusal -> {
                    if (refusal == null) {
                        onWorker(() -> append(append));
                    } else {
                        refuse(refusal);
                    }
                });
            }
        }

        private void append(MirrorVerdict.Append append) {
            int sizeBytes = append.batches().remaining();
            if (sizeBytes == 0) {
                stored(append);
                return;
            }
            copy.lead.appended(sizeBytes, copy.followersHaveAll(), mailbox.steadyMs());
            copy.partition.mirroring().append(append.batches(), copy.leaderEpoch, clock.nowMs(), refusal -> {
                if (refusal == null) {
                    copiedBytes.addAndGet(sizeBytes);
                    copy.copiedUpTo(append.lastTimestampMs(), clock.nowMs());
                    if (append.lastEpoch() == MirrorRules.NONE) {
                        copy.uncomparedAt = copy.logEnd();
                    }
                    stored(append);
                } else {
                    refuse(refusal);
                }
            });
        }

        private void stored(MirrorVerdict.Append append) {
            long start = Math.max(data.logStartOffset(), copy.fromOffset);
            if (start > copy.partition.log().view().logStartOffset()) {
                onWorker(() -> {
                    copy.partition.mirroring().followLogStart(start, copy.leaderEpoch);
                    finish(append);
                });
            } else {
                finish(append);
            }
        }

        private void refuse(String reason) {
            finish(new MirrorVerdict.Wait("The records cannot be stored: " + reason));
        }

        private void finish(MirrorVerdict verdict) {
            if (finished.compareAndSet(false, true)) {
                mailbox.post(() -> {
                    if (verdict instanceof MirrorVerdict.Append) {
                        copy.hasBegun |= asked.offset() == 0;
                        copy.heard(data.highWatermark(), clock.nowMs());
                    }
                    done.accept(verdict);
                });
            }
        }
    }
}
