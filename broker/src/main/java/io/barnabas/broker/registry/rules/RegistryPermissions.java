package io.barnabas.broker.registry.rules;

import io.barnabas.protocol.acl.AclOperation;

/** The ACLs of one caller. */
public interface RegistryPermissions {
    RegistryPermissions ALL = new RegistryPermissions() {
        @Override
        public boolean allowsOnTopic(AclOperation operation, String topic, boolean audited) {
            return true;
        }

        @Override
        public boolean allowsOnCluster(AclOperation operation, boolean audited) {
            return true;
        }
    };

    /** A refusal goes to the audit log if the check is audited. */
    boolean allowsOnTopic(AclOperation operation, String topic, boolean audited);

    boolean allowsOnCluster(AclOperation operation, boolean audited);

    /** Whether something was refused only because an authorizer plugin has not been asked. The code is then repeated. */
    default boolean hasPending() {
        return false;
    }
}
