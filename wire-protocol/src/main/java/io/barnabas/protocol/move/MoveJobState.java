package io.barnabas.protocol.move;

/** The state of a job that moves replicas. See {@link EnumCodes}. */
public enum MoveJobState {
    RUNNING,
    /** Its moves under way finish, and no further ones begin. */
    PAUSED,
    /** All is done, except for its obstacles. */
    ENDED,
    CANCELLED
}
