package io.barnabas.broker.controlplane.quorum;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

import io.barnabas.metadata.image.MetadataHistory;
import io.barnabas.metadata.image.MetadataHistory.Position;

/**
 * The nodes whose metadata has another history than that of the active controller. To a client they look like nodes
 * that are down. Any thread.
 */
public final class LockedOutNodes {
    /** The ids are those that requests name, so there could be any number. */
    static final int MAX_NODES = 1_000;

    private final Supplier<MetadataHistory> history;
    /** An entry outlasts a node that gives up and exits. */
    private final Map<Integer, Stranger> strangers = new ConcurrentHashMap<>();

    private record Stranger(Position position, String heardInEra) {}

    /** @param history of the committed metadata of this node */
    public LockedOutNodes(Supplier<MetadataHistory> history) {
        this.history = history;
    }

    /**
     * Takes note of a node's position. The active controller can also judge one beyond its own: all that was committed
     * outside its era came before it.
     */
    public void heard(int nodeId, Position theirs) {
        var own = history.get();
        var era = own.position().era();
        if (theirs.index() < 0 || theirs.era().isEmpty() || theirs.era().equals(era) || own.contains(theirs)) {
            strangers.remove(nodeId);
        } else if (strangers.size() < MAX_NODES || strangers.containsKey(nodeId)) {
            strangers.put(nodeId, new Stranger(theirs, era));
        }
    }

    /** Those of these nodes that are locked out. Only the active controller knows that, for its own era. */
    public List<Integer> among(List<Integer> nodes) {
        var era = history.get().position().era();
        return nodes.stream()
                .filter(node -> find(node)
                        .filter(stranger -> stranger.heardInEra().equals(era))
                        .isPresent())
                .toList();
    }

    /** The last position of a node, unless it was one of this history. */
    Optional<Position> positionOf(int nodeId) {
        return find(nodeId).map(Stranger::position);
    }

    private Optional<Stranger> find(int nodeId) {
        return Optional.ofNullable(strangers.get(nodeId));
    }
}
