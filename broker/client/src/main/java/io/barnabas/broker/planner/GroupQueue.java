package io.barnabas.broker.planner;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;

/**
 * Decides at which group {@link BrokerCycles} looks next.
 *
 * <p>The last cycles run through few groups, and the more groups there are, the more passes it takes to find them. If
 * each pass looked at all groups, the time would grow with the square of their number. So a group that shortens no
 * path sits out more and more passes. The search still ends only when all groups have been seen since the last change.
 */
final class GroupQueue {
    static final int END = -1;

    /** A group gets a look at least once in so many passes. */
    private static final int LONGEST_PAUSE = 32;

    private final Deque<Integer> urgent = new ArrayDeque<>();
    /** By group: in how many passes its next useless look makes it due again. */
    private final int[] pause;

    private final long[] dueInPass;
    /** By group: the number of changes at its last useless look. Until the next change, another is useless too. */
    private final long[] uselessAt;

    private long changes;
    private long turn;
    private long turnOfLastChange;

    GroupQueue(int groups) {
        pause = new int[groups];
        dueInPass = new long[groups];
        uselessAt = new long[groups];
        Arrays.fill(pause, 1);
        Arrays.fill(uselessAt, -1);
    }

    /** Returns {@link #END} if each group has had a useless look since the last change. */
    int next() {
        if (!urgent.isEmpty()) {
            return urgent.removeFirst();
        }
        int groups = pause.length;
        // After one pass without a change, a second is for the groups that sat it out.
        while (turn - turnOfLastChange < 2L * groups) {
            int group = (int) (turn % groups);
            boolean due = dueInPass[group] <= turn / groups || turn - turnOfLastChange >= groups;
            turn++;
            if (due && uselessAt[group] != changes) {
                return group;
            }
        }
        return END;
    }

    /** Notes a look that shortened a path. */
    void helped(int group) {
        changes++;
        turnOfLastChange = turn;
        pause[group] = 1;
        dueInPass[group] = 0;
    }

    void didNotHelp(int group) {
        uselessAt[group] = changes;
        dueInPass[group] = (turn - 1) / pause.length + pause[group];
        pause[group] = Math.min(LONGEST_PAUSE, 2 * pause[group]);
    }

    /** Puts these groups before all others, in place of those that were put there earlier. */
    void putFirst(Collection<Integer> groups) {
        urgent.clear();
        urgent.addAll(groups);
    }
}
