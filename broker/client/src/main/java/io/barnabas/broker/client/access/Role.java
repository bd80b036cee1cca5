package io.barnabas.broker.client.access;

import java.util.List;

/** The shorthands of kafka-acls.sh for the rights that an application needs. */
public enum Role {
    PRODUCER,
    CONSUMER;

    /** The operations on one kind of resource, the essential one first. Empty if the role does not use this kind. */
    public List<Operation> operations(ResourceType type) {
        if (this == CONSUMER) {
            return switch (type) {
                case TOPIC -> List.of(Operation.READ, Operation.DESCRIBE);
                case GROUP -> List.of(Operation.READ);
                default -> List.of();
            };
        }
        return switch (type) {
            case TOPIC -> List.of(Operation.WRITE, Operation.DESCRIBE, Operation.CREATE);
            case TRANSACTIONAL_ID -> List.of(Operation.WRITE, Operation.DESCRIBE);
            case CLUSTER -> List.of(Operation.IDEMPOTENT_WRITE);
            default -> List.of();
        };
    }
}
