package io.barnabas.broker.tool.mirror.move;

/** Why a cut-over may assume that nobody writes at the source any more. */
public enum WriterExclusion {
    /** The command denies writes with an ACL. */
    FENCED,
    /** The operator stops the applications. */
    STOPPED,
    /** The source is gone, so nothing is compared with it. */
    LOST
}
