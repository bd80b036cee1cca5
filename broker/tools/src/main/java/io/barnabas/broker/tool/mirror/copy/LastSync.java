package io.barnabas.broker.tool.mirror.copy;

import java.util.Optional;

import io.barnabas.broker.client.MirrorAlteration;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.MirrorState;
import io.barnabas.protocol.metadata.MirrorNoteRecord;
import io.barnabas.protocol.mirror.MirrorAction;
import io.barnabas.protocol.mirror.MirrorNoteKind;

/** What the mirror remembers of the last sync without problems. If the source is lost, nobody else can tell. */
public final class LastSync {
    private static final String HELD_BACK_NOTE = MirrorNoteKind.HELD_BACK.keyFor("");

    private LastSync() {}

    static void record(MirrorClusters migration, int heldBackGroups) {
        migration.alter(
                new MirrorAlteration(MirrorAction.SYNCED).note(HELD_BACK_NOTE, Integer.toString(heldBackGroups)));
    }

    /** The state must have its notes. */
    static int heldBackGroups(MirrorState state) {
        return MirrorNoteKind.HELD_BACK
                .find(state.notes(), "")
                .map(MirrorNoteRecord::count)
                .orElse(0);
    }

    /** A sentence if it has held back offsets. The state must have its notes. */
    public static Optional<String> heldBack(MirrorState state) {
        return Optional.of(heldBackGroups(state))
                .filter(groups -> groups > 0)
                .map(groups -> "The last sync held back the offsets of " + SyncPhrases.count(groups, "group")
                        + ". After a forced cut-over, such a group may repeat or skip records.");
    }
}
