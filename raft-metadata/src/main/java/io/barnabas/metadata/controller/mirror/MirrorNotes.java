package io.barnabas.metadata.controller.mirror;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;

import io.barnabas.protocol.message.AlterMirrorRequest.MirrorNoteChange;

import static io.barnabas.metadata.controller.mirror.MirrorChange.invalid;
import static io.barnabas.metadata.controller.mirror.MirrorChange.notNow;

/** Changes the notes that commands keep with the mirror. They are bounded, because every node has them in its heap. */
public final class MirrorNotes {
    static final int MAX_KEY_CHARS = 300;
    /** A little less than a string of a record can hold. */
    static final int MAX_VALUE_BYTES = 32_000;

    static final int MAX_NOTES = 20_000;
    static final int MAX_TOTAL_CHARS = 8 << 20;

    private MirrorNotes() {}

    public static void change(MirrorChange change, List<MirrorNoteChange> notes) {
        if (notes.isEmpty()) {
            return;
        }
        var after = new HashMap<>(change.image().mirror().notes());
        for (var note : notes) {
            if (note.key().isEmpty() || note.key().length() > MAX_KEY_CHARS) {
                throw invalid("The key of a note must have 1 to " + MAX_KEY_CHARS + " characters.");
            }
            if (note.value() == null) {
                after.remove(note.key());
            } else {
                requireStorable("The note " + note.key(), note.value());
                after.put(note.key(), note.value());
            }
            change.mirror().note(note.key(), note.value());
        }
        long chars = after.entrySet().stream()
                .mapToLong(
                        note -> (long) note.getKey().length() + note.getValue().length())
                .sum();
        if (after.size() > MAX_NOTES || chars > MAX_TOTAL_CHARS) {
            throw notNow("The mirror would keep " + after.size() + " notes with " + chars + " characters, but has room"
                    + " for " + MAX_NOTES + " with " + MAX_TOTAL_CHARS + ".");
        }
    }

    public static void requireStorable(String what, String value) {
        if (value.getBytes(StandardCharsets.UTF_8).length > MAX_VALUE_BYTES) {
            throw invalid(what + " has more than " + MAX_VALUE_BYTES + " bytes.");
        }
    }
}
