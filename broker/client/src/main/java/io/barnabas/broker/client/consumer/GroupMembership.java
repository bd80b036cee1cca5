package io.barnabas.broker.client.consumer;

import java.util.List;

/** Keeps a member in its group by one of the two protocols. Each method makes one attempt and throws if it fails. */
interface GroupMembership {
    /** Joins, sends a heartbeat, and takes or gives up partitions, as far as these are due. */
    void advance(List<String> topics);

    /** Commits the offsets of all partitions. */
    void commit();

    /** Whether the member has had an assignment, which may be empty. */
    boolean hasBegun();

    /** Whether a coordinator has answered this member. */
    boolean isKnown();

    /** Lets the other members have the partitions at once. */
    void leave();
}
