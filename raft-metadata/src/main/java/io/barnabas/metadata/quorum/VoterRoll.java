package io.barnabas.metadata.quorum;

import java.util.List;

/**
 * Whose votes an election needs, as far as one node knows. It also knows this while there is no leader.
 *
 * @param voters node ids, ascending; during a change both the old and the new voters. Empty if the node knows none
 * @param refusing those of them that started without metadata, and do not vote until they have caught up
 * @param lastIndex the last entry of the node's log. The node with the highest one knows the most recent change
 */
public record VoterRoll(List<Integer> voters, List<Integer> refusing, long lastIndex) {
    public VoterRoll {
        voters = List.copyOf(voters);
        refusing = List.copyOf(refusing);
    }
}
