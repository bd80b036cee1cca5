package io.barnabas.broker.request;

import io.barnabas.protocol.acl.AclOperation;

/**
 * Whether a client may do something.
 *
 * @param name null for any resource of the type
 */
public record AccessQuestion(AclOperation operation, ResourceType type, String name) {}
