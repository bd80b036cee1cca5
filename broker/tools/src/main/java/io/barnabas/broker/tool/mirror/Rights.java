package io.barnabas.broker.tool.mirror;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ClusterAdmin;
import io.barnabas.broker.client.access.Operation;

/**
 * What a broker says that its user may do with a resource. If it does not tell, the user is known neither to have nor
 * to lack any right.
 *
 * @param bits the authorized operations of a response
 */
public record Rights(int bits) {
    public static final Rights NONE = new Rights(0);

    public static Rights onCluster(Client client) {
        return new Rights(client.cluster().authorizedOperations());
    }

    public boolean areTold() {
        return bits != ClusterAdmin.NOT_TOLD;
    }

    public boolean has(Operation operation) {
        return (bits & (1 << operation.code())) != 0;
    }

    public boolean lacks(Operation operation) {
        return areTold() && !has(operation);
    }
}
