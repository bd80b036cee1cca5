package io.barnabas.broker.coordinator.group.state;

import io.barnabas.broker.coordinator.Effect;

/**
 * An event of a group that an operator may want to see.
 *
 * @param cause why it happened, for {@link Kind#REBALANCE_BEGUN} and {@link Kind#EMPTIED}; else null
 * @param protocol the group's protocol: classic, consumer, share or streams
 * @param generation the group's generation or epoch when it happened
 * @param membersBefore how many members the group had when it was last stable or empty
 * @param members how many members the group had when it happened
 * @param detail more about the event, for example the member or the reason
 */
public record Notice(
        Kind kind,
        Cause cause,
        String groupId,
        String protocol,
        int generation,
        int membersBefore,
        int members,
        String detail)
        implements Effect {
    /** What happened. */
    public enum Kind {
        /** A rebalance began. In a classic group, the members have to rejoin now. */
        REBALANCE_BEGUN("Preparing to rebalance"),
        /** All members have joined or were removed; the leader computes the assignment now. */
        MEMBERS_JOINED("Members joined"),
        /**
         * The rebalance is complete: the members have the leader's assignment or, in a consumer group, their target
         * assignment.
         */
        STABILIZED("Stabilized"),
        /** The last member is gone. */
        EMPTIED("Now empty"),
        /** A member's session timed out, or the member did not join or sync in time during a rebalance. */
        MEMBER_EXPIRED("Member removed"),
        /** A member left, or was removed by an administrator. */
        MEMBER_LEFT("Member left"),
        /** A static member came back under a new member id. */
        MEMBER_REPLACED("Static member replaced"),
        /** The group changed to the other group protocol. */
        CONVERTED("Converted"),
        /** The leader's assignment is too large to be stored. */
        ASSIGNMENT_TOO_LARGE("Assignment too large to be stored"),
        /** Offsets passed their retention. */
        OFFSETS_EXPIRED("Offsets removed");

        private final String text;

        Kind(String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }
    }
}
