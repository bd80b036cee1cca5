package io.barnabas.storage.log;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.storage.damage.SegmentList.RollNote;
import io.barnabas.storage.segment.Segment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link RollNote} for each segment between its roll and its entry in the list. The list needs
 * an fsync, for which a roll must not wait. Thread-safe.
 */
final class UnlistedSegments {
    private static final Logger LOG = LoggerFactory.getLogger(UnlistedSegments.class);

    private final LogContext context;
    private final List<RollNote> notes;

    /** @param found the notes that the directory has */
    UnlistedSegments(LogContext context, List<RollNote> found) {
        this.context = context;
        this.notes = new ArrayList<>(found);
    }

    synchronized List<RollNote> notes() {
        return List.copyOf(notes);
    }

    /** Must come before the next segment gets its file, so that no kill leaves that without the note. */
    void rolled(Segment segment) {
        if (!context.isCopy()) {
            write(new RollNote(segment.baseOffset(), segment.sizeBytes()));
        }
    }

    private void write(RollNote note) {
        try {
            ensure(note);
        } catch (IOException e) {
            LOG.debug("Cannot write {} of {}", note, context.partition(), e);
        }
    }

    /** Writes a note. A disk without room even for an empty file is no failure, because a deletion may wait for this. */
    synchronized void ensure(RollNote note) throws IOException {
        if (!notes.contains(note)) {
            notes.add(note);
        }
        try {
            context.disk().write(context.path().resolve(note.fileName()), new byte[0]);
        } catch (IOException e) {
            if (!context.directory().reserve().caused(e)) {
                throw e;
            }
        }
    }

    /** Deletes the notes of the segments that begin between two offsets. */
    synchronized void forget(long fromOffset, long endOffset) throws IOException {
        for (var note : List.copyOf(notes)) {
            if (fromOffset <= note.baseOffset() && note.baseOffset() < endOffset) {
                delete(note);
            }
        }
    }

    /** Makes the note of a segment true for a replacement of this size too. */
    synchronized void shrink(long baseOffset, long sizeBytes) throws IOException {
        for (var note : List.copyOf(notes)) {
            if (note.baseOffset() == baseOffset && note.sizeBytes() > sizeBytes) {
                write(new RollNote(baseOffset, sizeBytes));
                delete(note);
            }
        }
    }

    private void delete(RollNote note) throws IOException {
        context.disk().delete(context.path().resolve(note.fileName()));
        notes.remove(note);
    }
}
