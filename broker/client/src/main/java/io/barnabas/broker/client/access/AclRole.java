package io.barnabas.broker.client.access;

import java.util.List;

import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.acl.AclResourceType;

/** The shorthands of kafka-acls.sh for the rights that an application needs. */
public enum AclRole {
    PRODUCER,
    CONSUMER;

    /** The operations on one kind of resource, the essential one first. Empty if the role does not use this kind. */
    public List<AclOperation> operations(AclResourceType type) {
        if (this == CONSUMER) {
            return switch (type) {
                case TOPIC -> List.of(AclOperation.READ, AclOperation.DESCRIBE);
                case GROUP -> List.of(AclOperation.READ);
                default -> List.of();
            };
        }
        return switch (type) {
            case TOPIC -> List.of(AclOperation.WRITE, AclOperation.DESCRIBE, AclOperation.CREATE);
            case TRANSACTIONAL_ID -> List.of(AclOperation.WRITE, AclOperation.DESCRIBE);
            case CLUSTER -> List.of(AclOperation.IDEMPOTENT_WRITE);
            default -> List.of();
        };
    }
}
