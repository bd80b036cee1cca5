package io.barnabas.protocol.acl;

/** The reason why an operation is allowed or denied: an ACL, or one of the rules that apply without one. */
public sealed interface AclDecision permits AclBinding, AclDecision.WithoutAcl {
    boolean allows();

    /** The decisions that no ACL makes. */
    enum WithoutAcl implements AclDecision {
        /** The principal is one of {@code super.users}. */
        SUPER_USER,
        /** The resource has no ACL for anybody, and {@code allow.everyone.if.no.acl.found} is true. */
        DEFAULT_ALLOW,
        /** No ACL allows it. */
        DEFAULT_DENY;

        @Override
        public boolean allows() {
            return this != DEFAULT_DENY;
        }
    }
}
