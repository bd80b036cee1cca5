package io.barnabas.protocol.move;

/** What AlterMoveJob asks for. See {@link EnumCodes}. */
public enum MoveJobAction {
    SUBMIT,
    PAUSE,
    CANCEL
}
