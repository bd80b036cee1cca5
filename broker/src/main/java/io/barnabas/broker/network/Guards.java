package io.barnabas.broker.network;

import io.barnabas.broker.network.tls.NodeTls;
import io.barnabas.broker.quota.Quotas;
import io.barnabas.broker.security.sasl.Logins;

/** What a connection must pass on a node's listeners before and while its requests are handled. */
public record Guards(NodeTls tls, Logins logins, Quotas quotas) {
    public static final Guards NONE = new Guards(NodeTls.NONE, Logins.NONE, Quotas.NONE);
}
