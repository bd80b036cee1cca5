package io.barnabas.metadata.controller.mirror;

import java.util.Optional;

import io.barnabas.metadata.controller.decision.ChangeNote;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AlterMirrorRequest;
import io.barnabas.protocol.message.AlterMirrorResponse;
import io.barnabas.protocol.mirror.MirrorAction;

/** Builds the log line that says who has changed the mirror. AlterMirror can choose its source and replace topics. */
public final class MirrorAudit {
    private static final int MAX_CHARS = 500;

    private MirrorAudit() {}

    /** Empty for a refusal, and for the progress that a running command reports every few seconds. */
    public static Optional<String> line(String requester, AlterMirrorRequest request, AlterMirrorResponse response) {
        if (response.errorCode() != ErrorCode.NONE.code()) {
            return Optional.empty();
        }
        var action = MirrorAction.of(request.action());
        if (action == MirrorAction.NOTE || action == MirrorAction.SYNCED) {
            return Optional.empty();
        }
        var note = new ChangeNote(requester);
        var source = action == MirrorAction.START
                ? " from " + cut(request.sourceServers()) + " (cluster " + cut(request.sourceClusterId())
                        + ") for the topics " + cut(request.topicPattern())
                : "";
        note.add("altered the mirror: " + action + source + (request.forced() ? ", forced" : ""));
        request.topics().forEach(topic -> note.add("topic " + cut(topic.name())));
        return Optional.of(note.line());
    }

    private static String cut(String text) {
        return text.length() > MAX_CHARS ? text.substring(0, MAX_CHARS) + "..." : text;
    }
}
