package io.barnabas.broker.tool.mirror.check;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

import io.barnabas.broker.tool.mirror.MirrorState;
import io.barnabas.protocol.message.DescribeMirrorResponse.MirrorTopic;

/** The transactions whose markers a leader may have missed. Once the producer has committed again, no comparison shows that. */
public final class UnsureTransactions {
    private UnsureTransactions() {}

    /** Empty unless the topic is still mirrored. */
    public static List<CopyDifference> of(MirrorState state, MirrorTopic topic) {
        return IntStream.range(0, LogBoundsComparison.isMirrored(topic) ? topic.partitionCount() : 0)
                .mapToObj(index -> state.led(topic.name(), index))
                .flatMap(Optional::stream)
                .filter(led -> led.unsureTransaction() >= 0)
                .map(led -> new CopyDifference(
                        topic.name(),
                        led.index(),
                        led.unsureTransaction(),
                        "The source's compaction removed this transaction before its end was copied, so aborted records may count as committed here. Run \"barnabas mirror recopy "
                                + topic.name() + "\"."))
                .toList();
    }
}
