package io.barnabas.broker.mirror;

import java.util.HashSet;
import java.util.Set;

import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.StopMirrorRequest;

/** Asks the controller to stop topics, one request for each at a time. Used in the {@link MirrorMailbox}. */
final class StopRequests {
    private final MirrorContext context;
    private final MirrorMailbox mailbox;
    private final Set<Uuid> underWay = new HashSet<>();

    StopRequests(MirrorContext context, MirrorMailbox mailbox) {
        this.context = context;
        this.mailbox = mailbox;
    }

    static StopMirrorRequest about(MirrorCopy copy, MirrorContext context) {
        var id = copy.partition.id();
        return new StopMirrorRequest()
                .brokerId(context.cluster().brokerId())
                .topicId(id.topicId())
                .partition(id.partition())
                .leaderEpoch(copy.leaderEpoch);
    }

    /** The answer does not matter: the caller repeats this until the metadata has ended the copy. */
    void send(MirrorCopy copy) {
        var id = copy.partition.id();
        if (!underWay.add(id.topicId())) {
            return;
        }
        var request = about(copy, context).reason(copy.stopReason);
        mailbox.await(
                context.controller().ask(request),
                answer -> underWay.remove(id.topicId()),
                reason -> underWay.remove(id.topicId()));
    }
}
