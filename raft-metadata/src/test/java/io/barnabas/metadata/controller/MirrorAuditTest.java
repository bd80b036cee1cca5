package io.barnabas.metadata.controller;

import java.util.List;
import java.util.Optional;

import io.barnabas.metadata.controller.mirror.MirrorAudit;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AlterMirrorRequest;
import io.barnabas.protocol.message.AlterMirrorResponse;
import io.barnabas.protocol.mirror.MirrorAction;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class MirrorAuditTest {
    private static Optional<String> line(AlterMirrorRequest request) {
        return MirrorAudit.line("User:eve", request, new AlterMirrorResponse());
    }

    @Test
    void namesTheSenderWithTheSourceOrTheTopics() {
        var start = MirrorBench.request(MirrorAction.START)
                .sourceServers("old:9092\n")
                .sourceClusterId("c")
                .topicPattern("a.*");
        assertEquals(
                Optional.of("User:eve altered the mirror: START from old:9092? (cluster c) for the topics a.*"),
                line(start));

        var recopy = MirrorBench.request(MirrorAction.RECOPY)
                .topics(List.of(new AlterMirrorRequest.MirrorTopicChange().name("orders")));
        assertEquals(Optional.of("User:eve altered the mirror: RECOPY; topic orders"), line(recopy));
    }

    @Test
    void leavesOutProgressAndRefusals() {
        assertEquals(Optional.empty(), line(MirrorBench.request(MirrorAction.SYNCED)));
        var refused = new AlterMirrorResponse().errorCode(ErrorCode.INVALID_REQUEST.code());
        assertEquals(Optional.empty(), MirrorAudit.line("User:eve", MirrorBench.request(MirrorAction.START), refused));
    }
}
