package io.barnabas.protocol.mirror;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.MirrorNoteRecord;
import org.junit.jupiter.api.Test;

import static io.barnabas.protocol.mirror.MirrorNoteKind.FENCE_ACLS;
import static io.barnabas.protocol.mirror.MirrorNoteKind.HALFWAY;
import static io.barnabas.protocol.mirror.MirrorNoteKind.HELD_BACK;
import static io.barnabas.protocol.mirror.MirrorNoteKind.REPLICAS;
import static io.barnabas.protocol.mirror.MirrorNoteKind.SYNCED;
import static io.barnabas.protocol.mirror.MirrorNoteKind.TEXT;
import static io.barnabas.protocol.mirror.MirrorNoteKind.WAY_BACK;
import static org.junit.jupiter.api.Assertions.assertEquals;

class MirrorNoteKindTest {
    private static final Uuid ID = new Uuid(1, 2);

    private static void assertSameNote(MirrorNoteRecord note, String key, String text) {
        assertEquals(note, MirrorNoteKind.parse(key, text));
        assertEquals(key, MirrorNoteKind.key(note));
        assertEquals(text, MirrorNoteKind.text(note));
    }

    @Test
    void eachKindHasItsOwnCode() {
        for (var kind : MirrorNoteKind.values()) {
            assertEquals(kind, MirrorNoteKind.of(kind.about("")));
        }
    }

    @Test
    void theNotesOfReleasedCommandsBecomeFields() {
        assertSameNote(REPLICAS.about("").count(3), "sync.replicas", "3");
        assertSameNote(HELD_BACK.about("").count(0), "sync.held-back", "0");
        assertSameNote(HALFWAY.about(""), "fence.halfway", "true");
        assertSameNote(FENCE_ACLS.about("a.b"), "fence.topic.a.b", "");
        assertSameNote(FENCE_ACLS.about("t").madeDenyAcl(true), "fence.topic.t", "deny");
        assertSameNote(FENCE_ACLS.about("t").madeAllowAcl(true).madeDenyAcl(true), "fence.topic.t", "allow,deny");
        assertSameNote(WAY_BACK.about("t").topicId(ID), "back.t", ID + " -1 -1");
        assertSameNote(WAY_BACK.about("t").topicId(ID).producerId(7).producerEpoch((short) 2), "back.t", ID + " 7 2");
        assertSameNote(WAY_BACK.about("t").removed(true), "back.t", null);
        assertSameNote(
                SYNCED.about("acls.0f").hashBytes(2).hashes(new byte[] {0, -1, 10, 11}), "sync.acls.0f", "00ff 0a0b");
    }

    @Test
    void anyOtherTextIsKeptAsItIs() {
        for (var key : List.of("other", "sync.replicas", "sync.acls.0f", "fence.halfway", "fence.topic.t", "back.t")) {
            for (var text :
                    List.of(" ", "+3", "003", "00FF", "00ff 0a", " 0a", "deny,allow", ID + " 7", ID + " 7 99999")) {
                assertSameNote(TEXT.about(key).text(text), key, text);
                assertEquals(Optional.empty(), WAY_BACK.find(Map.of(key, text), "t"));
            }
        }
    }
}
