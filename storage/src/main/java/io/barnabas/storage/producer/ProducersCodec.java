package io.barnabas.storage.producer;

import java.io.IOException;
import java.util.Collection;
import java.util.List;

import io.barnabas.protocol.tier.ProducersData;
import io.barnabas.protocol.tier.TierCodec;

/** Encodes producers with all batches that they may repeat. A snapshot has only the last one. */
final class ProducersCodec {
    private ProducersCodec() {}

    /** Leaves out the batches at and above an offset. */
    static byte[] encode(Collection<ProducerState> producers, long endOffset) {
        return TierCodec.encode(new ProducersData()
                .producers(producers.stream()
                        .map(state -> state.toEntry(endOffset))
                        .toList()));
    }

    /** No bytes stand for no producers. */
    static List<ProducersData.ProducerEntry> decode(byte[] bytes) throws IOException {
        return bytes.length == 0
                ? List.of()
                : TierCodec.decode("The state of the producers", bytes, ProducersData::read)
                        .producers();
    }

    static List<ProducerState> states(byte[] bytes) throws IOException {
        return decode(bytes).stream().map(ProducerState::of).toList();
    }
}
