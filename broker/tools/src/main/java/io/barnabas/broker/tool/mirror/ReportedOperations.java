package io.barnabas.broker.tool.mirror;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ClusterAdmin;
import io.barnabas.protocol.acl.AclOperation;

/**
 * What a broker says that its user may do with a resource. If it does not tell, the user is known neither to have nor
 * to lack any right.
 *
 * @param bits the authorized operations of a response
 */
public record ReportedOperations(int bits) {
    public static final ReportedOperations NONE = new ReportedOperations(0);

    public static ReportedOperations onCluster(Client client) {
        return new ReportedOperations(client.cluster().authorizedOperations());
    }

    public boolean areTold() {
        return bits != ClusterAdmin.NOT_TOLD;
    }

    public boolean has(AclOperation operation) {
        return (bits & (1 << operation.code())) != 0;
    }

    public boolean lacks(AclOperation operation) {
        return areTold() && !has(operation);
    }
}
