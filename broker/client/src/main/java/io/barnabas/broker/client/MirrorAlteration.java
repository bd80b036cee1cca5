package io.barnabas.broker.client;

import java.util.List;

import io.barnabas.protocol.message.AlterMirrorRequest;
import io.barnabas.protocol.message.AlterMirrorRequest.MirrorNoteChange;
import io.barnabas.protocol.message.AlterMirrorRequest.MirrorTopicChange;
import io.barnabas.protocol.mirror.MirrorAction;

/** A change of a mirror, which the controller makes as a whole or not at all. */
public final class MirrorAlteration {
    private final AlterMirrorRequest request = new AlterMirrorRequest();

    /** What a mirror copies from where, and how fast. */
    public record CopySettings(String servers, boolean secured, String topicPattern, long rateBytes) {}

    public MirrorAlteration(MirrorAction action) {
        request.action(action.code());
    }

    /** Begins a mirror, or changes its settings. */
    public static MirrorAlteration start(CopySettings settings) {
        var start = new MirrorAlteration(MirrorAction.START);
        start.request.sourceServers(settings.servers()).secured(settings.secured());
        start.request.topicPattern(settings.topicPattern()).rateBytes(settings.rateBytes());
        return start;
    }

    public MirrorAction action() {
        return MirrorAction.of(request.action());
    }

    public List<MirrorTopicChange> topics() {
        return request.topics();
    }

    public MirrorAlteration topics(List<MirrorTopicChange> topics) {
        request.topics(topics);
        return this;
    }

    /** Lets the controller refuse the change if another command has taken a later turn. */
    public MirrorAlteration turn(long turn) {
        request.turn(turn);
        return this;
    }

    public MirrorAlteration forced(boolean forced) {
        request.forced(forced);
        return this;
    }

    /** Sets a note, or removes it if the value is null. */
    public MirrorAlteration note(String key, String value) {
        request.notes().add(new MirrorNoteChange().key(key).value(value));
        return this;
    }

    AlterMirrorRequest request() {
        return request;
    }
}
