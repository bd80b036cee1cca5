package io.barnabas.metadata.controller;

import java.util.HashSet;

import io.barnabas.metadata.controller.decision.ChangeNote;
import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.controller.mirror.MirrorChange;
import io.barnabas.metadata.controller.mirror.MirrorFinish;
import io.barnabas.metadata.controller.mirror.MirrorNotes;
import io.barnabas.metadata.controller.mirror.MirrorStates;
import io.barnabas.metadata.controller.mirror.MirrorSupport;
import io.barnabas.metadata.image.BarnabasImage;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.MirrorImage;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AlterMirrorRequest;
import io.barnabas.protocol.message.AlterMirrorResponse;
import io.barnabas.protocol.message.StopMirrorRequest;
import io.barnabas.protocol.message.StopMirrorResponse;
import io.barnabas.protocol.mirror.MirrorAction;

import static io.barnabas.metadata.controller.mirror.MirrorChange.invalid;
import static io.barnabas.metadata.controller.mirror.MirrorChange.notNow;
import static io.barnabas.metadata.controller.mirror.MirrorChange.require;

/**
 * Changes the mirror of another cluster: AlterMirror (API 1008, v0) and StopMirror (API 1010, v0), which are our own
 * (decision 15). A request succeeds or fails as a whole. Times are in ms since 1970.
 */
final class MirrorsDecider {
    /** The answer to a FINISH that has done a part of its work, and must be repeated. */
    static final ErrorCode UNFINISHED = ErrorCode.REQUEST_TIMED_OUT;

    private final String clusterId;
    private final MirrorSupport support;
    private final MirrorCopies copies;

    MirrorsDecider(String clusterId, MirrorSupport support, MirrorCopies copies) {
        this.clusterId = clusterId;
        this.support = support;
        this.copies = copies;
    }

    Decision<AlterMirrorResponse> alter(MetadataImage image, AlterMirrorRequest request, long nowMs) {
        try {
            var action = MirrorAction.of(request.action());
            if (action == MirrorAction.FINISH && !image.mirror().exists()) {
                return Decision.nothing(response(image.mirror()));
            }
            requireCurrent(image.mirror(), action, request);
            var change = new MirrorChange(image, nowMs);
            var error = ErrorCode.NONE;
            if (action != MirrorAction.FINISH) {
                apply(change, action, request);
                MirrorNotes.change(change, request.notes());
            } else if (!MirrorFinish.step(change)) {
                error = UNFINISHED;
            }
            var records = change.records();
            var after =
                    image.applyAll(records.stream().filter(BarnabasImage::isOwn).toList());
            return Decision.of(records, response(after.mirror()).errorCode(error.code()));
        } catch (ApiException refusal) {
            return Decision.nothing(
                    response(image.mirror()).errorCode(refusal.error().code()).errorMessage(refusal.getMessage()));
        }
    }

    Decision<StopMirrorResponse> stop(MetadataImage image, StopMirrorRequest request, long nowMs) {
        var here = image.topics().byId(request.topicId());
        var topic = here == null ? null : image.mirror().topic(here.name());
        if (topic == null) {
            return refused(ErrorCode.UNKNOWN_TOPIC_ID);
        }
        var partition = here.partition(request.partition());
        if (partition == null) {
            return refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        }
        if (partition.leader() != request.brokerId() || partition.leaderEpoch() != request.leaderEpoch()) {
            return refused(ErrorCode.FENCED_LEADER_EPOCH);
        }
        try {
            var change = new MirrorChange(image, nowMs);
            if (request.missedTo() > 0 || request.unsureTransaction() >= 0) {
                MirrorStates.noteGap(change, topic, request);
            } else {
                MirrorStates.stop(change, topic, request.reason());
            }
            return Decision.of(change.records(), new StopMirrorResponse());
        } catch (ApiException refusal) {
            return refused(refusal.error());
        }
    }

    private static Decision<StopMirrorResponse> refused(ErrorCode error) {
        return Decision.nothing(new StopMirrorResponse().errorCode(error.code()));
    }

    private static AlterMirrorResponse response(MirrorImage mirror) {
        return new AlterMirrorResponse().turn(mirror.turn()).revision(mirror.revision());
    }

    /** Refuses a request that was meant for another mirror, or for an earlier turn of this one. */
    private static void requireCurrent(MirrorImage mirror, MirrorAction action, AlterMirrorRequest request) {
        var source = mirror.source().orElse(null);
        if (source == null && action != MirrorAction.START) {
            throw notNow("This cluster mirrors no other. Begin with `barnabas mirror start`.");
        }
        if (source != null && !source.clusterId().equals(request.sourceClusterId())) {
            throw new ApiException(
                    ErrorCode.INCONSISTENT_CLUSTER_ID,
                    "This cluster mirrors the cluster " + source.clusterId() + ", and can have only one source. End"
                            + " that mirror with `barnabas mirror finish` first.");
        }
        if (request.turn() == -1 && action == MirrorAction.MOVE) {
            throw invalid("Topics move only in a turn, and the request names none.");
        }
        if (request.turn() != -1 && request.turn() != mirror.turn()) {
            throw new ApiException(
                    ErrorCode.ILLEGAL_GENERATION,
                    "Another command has changed the mirror since this one began. See `barnabas mirror status`.");
        }
        var names = new HashSet<String>();
        for (var topic : request.topics()) {
            if (!names.add(topic.name())) {
                throw invalid("The request names topic " + topic.name() + " twice.");
            }
        }
    }

    private void apply(MirrorChange change, MirrorAction action, AlterMirrorRequest request) {
        var topics = request.topics();
        // Only what begins a copy needs all nodes. Nothing may bar the way out of a mirror.
        if (action == MirrorAction.START || action == MirrorAction.ADD_TOPICS || action == MirrorAction.RECOPY) {
            require(support.refusalOfCopies(change.image()));
        }
        switch (action) {
            case START -> start(change, request);
            case ADD_TOPICS -> copies.add(change, topics);
            case RECOPY -> copies.recopy(change, topics);
            case STOP -> topics.forEach(topic -> MirrorStates.stop(change, change.topic(topic), topic.reason()));
            case SYNCED -> change.mirror().synced(change.nowMs());
            case NEXT_TURN -> change.mirror().nextTurn();
            case SET_FENCE -> topics.forEach(topic -> MirrorStates.setFence(change, change.topic(topic)));
            case LIFT_FENCE -> {
                topics.forEach(topic -> MirrorStates.liftFence(change, change.topic(topic)));
                change.mirror().nextTurn();
            }
            case FENCE_LIFTED -> topics.forEach(topic -> MirrorStates.fenceLifted(change, change.topic(topic)));
            case MOVE -> topics.forEach(topic -> MirrorStates.move(change, topic, request.forced()));
            case DETACH -> topics.forEach(topic -> MirrorStates.detach(change, topic));
            case CLOSE -> topics.forEach(topic -> MirrorStates.close(change, change.topic(topic)));
            case REOPEN -> topics.forEach(topic -> MirrorStates.reopen(change, change.topic(topic), request.forced()));
            case RETURN -> topics.forEach(topic -> MirrorStates.returned(change, change.topic(topic)));
            case NOTE, FINISH -> {}
        }
    }

    private void start(MirrorChange change, AlterMirrorRequest request) {
        requireLine("The cluster id of the source", request.sourceClusterId());
        requireLine("The address of the source", request.sourceServers());
        MirrorNotes.requireStorable("The pattern of topics", request.topicPattern());
        if (request.sourceClusterId().equals(clusterId)) {
            throw invalid("The source has the id " + clusterId + " of this cluster. A cluster cannot mirror itself,"
                    + " nor another with the same id.");
        }
        if (request.rateBytes() < 0) {
            throw invalid("The rate must not be negative.");
        }
        change.mirror()
                .source(
                        request.sourceServers(),
                        request.sourceClusterId(),
                        request.secured(),
                        request.topicPattern(),
                        request.rateBytes(),
                        change.nowMs());
    }

    private static void requireLine(String what, String value) {
        MirrorNotes.requireStorable(what, value);
        if (value.isBlank() || !value.equals(ChangeNote.printable(value))) {
            throw invalid(what + " is empty or has control characters.");
        }
    }
}
