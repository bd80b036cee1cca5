package io.barnabas.metadata.controller.decision;

import java.util.ArrayList;
import java.util.List;

/** Builds the log line that says who has changed ACLs, users or quotas. It names only the first changes. */
public final class ChangeNote {
    private static final int MAX_NAMED = 10;

    private final String requester;
    private final List<String> named = new ArrayList<>();
    private int count;

    public ChangeNote(String requester) {
        this.requester = requester;
    }

    /** A line about one change. */
    public static String of(String requester, String change) {
        var note = new ChangeNote(requester);
        note.add(change);
        return note.line();
    }

    /**
     * Adds one change to the line.
     *
     * @param change continues a sentence that begins with the requester; must not contain a secret
     */
    public void add(String change) {
        if (++count <= MAX_NAMED) {
            named.add(change);
        }
    }

    /** Null if nothing has changed. */
    public String line() {
        if (count == 0) {
            return null;
        }
        var more = count > MAX_NAMED ? "; and made " + (count - MAX_NAMED) + " more changes" : "";
        return printable(requester + " " + String.join("; ", named) + more);
    }

    /** For text from clients, which must not forge lines of the log. */
    public static String printable(String text) {
        return text.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?");
    }
}
