package io.barnabas.broker.mirror;

import java.util.List;
import java.util.function.Consumer;

import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.StopMirrorRequest;
import io.barnabas.protocol.message.StopMirrorResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the controller record what a copy misses, before the log goes on and no longer shows it. Used in the {@link
 * MirrorMailbox}, while the copy is busy. Each method calls either {@code done}, or {@code failed} with a sentence.
 */
final class CopyGapReports {
    private static final Logger LOG = LoggerFactory.getLogger(MirrorManager.class);
    private static final int PROBE_BYTES = 256 << 10;

    private final MirrorContext context;
    private final SourceCluster source;
    private final MirrorMailbox mailbox;

    CopyGapReports(MirrorContext context, SourceCluster source, MirrorMailbox mailbox) {
        this.context = context;
        this.source = source;
        this.mailbox = mailbox;
    }

    /** What the source had deleted before the copy began, or the operator has left out, is no loss. */
    void beforeJump(MirrorCopy copy, long to, Runnable done, Consumer<String> failed) {
        long from = Math.max(copy.logEnd(), copy.fromOffset);
        if (to <= from || (copy.logEnd() == 0 && !copy.hasBegun && copy.fromOffset != 0)) {
            done.run();
            return;
        }
        report(
                StopRequests.about(copy, context).missedFrom(from).missedTo(to),
                () -> {
                    LOG.warn(
                            "The source has deleted the offsets {} to {} of {} before they were copied. The copy begins anew"
                                    + " after them",
                            from,
                            to - 1,
                            copy.name());
                    done.run();
                },
                failed);
    }

    /** While the source has a batch of a transaction, it also has the marker. The other transactions are reported. */
    void checkTransactions(
            MirrorCopy copy,
            MirrorVerdict.FetchFrom leader,
            List<CopiedTransactions.Endangered> open,
            Runnable done,
            Consumer<String> failed) {
        if (open.isEmpty()) {
            done.run();
            return;
        }
        var transaction = open.get(0);
        Runnable next = () -> {
            copy.transactions.settle(transaction);
            checkTransactions(copy, leader, open.subList(1, open.size()), done, failed);
        };
        new SourceBatchProbe(source, mailbox, copy, leader)
                .read(
                        transaction.firstOffset(),
                        PROBE_BYTES,
                        batches -> {
                            if (batches.stream()
                                    .anyMatch(batch -> batch.producerId() == transaction.producerId()
                                            && batch.baseOffset() < copy.logEnd())) {
                                next.run();
                            } else {
                                reportUnsure(copy, transaction.firstOffset(), next, failed);
                            }
                        },
                        failed);
    }

    private void reportUnsure(MirrorCopy copy, long offset, Runnable done, Consumer<String> failed) {
        report(
                StopRequests.about(copy, context).unsureTransaction(offset),
                () -> {
                    LOG.warn(
                            "The source has removed the transaction at offset {} of {} before its end was copied. The copy may"
                                    + " commit aborted records. Run \"barnabas mirror recopy\"",
                            offset,
                            copy.name());
                    done.run();
                },
                failed);
    }

    /** Waits for this broker's metadata, so that DescribeMirror never shows the progress without the gap. */
    private void report(StopMirrorRequest request, Runnable done, Consumer<String> failed) {
        var recorded = context.controller().ask(request).thenCompose(answer -> {
            var error = ErrorCode.of(answer.<StopMirrorResponse>response().errorCode());
            if (error != ErrorCode.NONE) {
                throw new ApiException(
                        error, error == ErrorCode.INVALID_REQUEST ? "It needs an upgrade for that." : error.message());
            }
            return context.cluster().applied(answer.committedIndex());
        });
        mailbox.await(
                recorded,
                applied -> done.run(),
                reason -> failed.accept(
                        "The source has removed records before they were copied, which the controller must record first. "
                                + reason));
    }
}
