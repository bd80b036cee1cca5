package io.barnabas.broker.network;

import io.barnabas.broker.network.tls.NodeTls;
import io.barnabas.broker.quota.QuotaManager;
import io.barnabas.broker.security.sasl.SaslListeners;

/** What a connection must pass on a node's listeners before and while its requests are handled. */
public record ListenerGuards(NodeTls tls, SaslListeners logins, QuotaManager quotas) {
    public static final ListenerGuards NONE = new ListenerGuards(NodeTls.NONE, SaslListeners.NONE, QuotaManager.NONE);
}
