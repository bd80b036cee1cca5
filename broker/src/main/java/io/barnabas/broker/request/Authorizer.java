package io.barnabas.broker.request;

import io.barnabas.protocol.acl.AclOperation;

/**
 * Decides who may do what. Handlers ask through {@link RequestContext#allows}. Any thread; must not block. Produce and
 * Fetch call it for each topic, so it should not allocate memory.
 */
public interface Authorizer {
    /** The authorizer of a broker without {@code authorizer.class.name}. */
    Authorizer ALLOW_ALL = new Authorizer() {
        @Override
        public boolean allows(
                RequestContext context, AclOperation operation, ResourceType type, String name, boolean audited) {
            return true;
        }

        @Override
        public boolean allowsAny(RequestContext context, AclOperation operation, ResourceType type) {
            return true;
        }
    };

    /**
     * Whether the client of a request may do this. The resource need not exist.
     *
     * @param audited whether to write a refusal to the audit log
     * @throws AclsNotLoaded if this node cannot decide yet. A check that is not audited returns false instead
     */
    boolean allows(RequestContext context, AclOperation operation, ResourceType type, String name, boolean audited);

    /** Whether there is a name for which {@link #allows} returns true. */
    boolean allowsAny(RequestContext context, AclOperation operation, ResourceType type);

    /** An authorizer that keeps the ACLs of this moment and logs nothing. */
    default Authorizer snapshot() {
        return this;
    }

    /** The authorizer of a new connection. */
    default Authorizer forConnection() {
        return this;
    }
}
