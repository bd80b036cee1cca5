package io.barnabas.compat.differential;

import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/**
 * An operation on a resource.
 *
 * @param name if it ends with a hyphen, it stands for all names that begin with it
 */
record Right(AclOperation operation, ResourceType type, String name) {
    static Right onCluster(AclOperation operation) {
        return new Right(operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    }

    AclCreation toAcl(String user, AclPermissionType permission) {
        return new AclCreation()
                .setResourceType(type.code())
                .setResourceName(name)
                .setResourcePatternType((name.endsWith("-") ? PatternType.PREFIXED : PatternType.LITERAL).code())
                .setPrincipal("User:" + user)
                .setHost("*")
                .setOperation(operation.code())
                .setPermissionType(permission.code());
    }

    @Override
    public String toString() {
        return operation + " " + type + " " + name;
    }
}
