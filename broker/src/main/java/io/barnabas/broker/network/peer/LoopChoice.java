package io.barnabas.broker.network.peer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;

/**
 * Spreads the connections that carry records over the I/O threads: first those to the same node, then all. Taking the
 * threads in turn would not do, because the connections of clients take their turns in between. Any thread.
 */
final class LoopChoice {
    private final List<EventLoop> loops = new ArrayList<>();
    /** How many connections each loop has. */
    private final int[] ofAll;

    private final Map<Integer, int[]> ofNodes = new HashMap<>();

    LoopChoice(EventLoopGroup group) {
        group.forEach(loop -> loops.add((EventLoop) loop));
        ofAll = new int[loops.size()];
    }

    /** The thread for one more connection to a node. */
    synchronized EventLoop next(int nodeId) {
        int[] ofNode = ofNodes.computeIfAbsent(nodeId, id -> new int[loops.size()]);
        int best = 0;
        for (int i = 1; i < loops.size(); i++) {
            if (ofNode[i] < ofNode[best] || (ofNode[i] == ofNode[best] && ofAll[i] < ofAll[best])) {
                best = i;
            }
        }
        ofNode[best]++;
        ofAll[best]++;
        return loops.get(best);
    }
}
