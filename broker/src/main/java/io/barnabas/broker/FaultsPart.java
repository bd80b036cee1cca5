package io.barnabas.broker;

import java.util.List;

import io.barnabas.broker.client.fault.FaultAdmin;
import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.fault.ActiveRules;
import io.barnabas.broker.fault.FaultInjector;
import io.barnabas.broker.fault.FaultRulesHandler;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.HandlerInvoker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The part of a broker that lets requests fail for the tests of applications. It exists only with its key. */
final class FaultsPart implements BrokerPart {
    private static final Logger LOG = LoggerFactory.getLogger(FaultsPart.class);

    private final ActiveRules rules;
    private final FaultInjector injector;

    FaultsPart(BrokerContext context, Cluster cluster) {
        rules = new ActiveRules(node -> cluster.image().cluster().broker(node) != null);
        injector = new FaultInjector(rules, cluster, context.environment().timer());
    }

    ActiveRules rules() {
        return rules;
    }

    HandlerInvoker invoker() {
        return injector;
    }

    /** ApiVersions lists it only for our commands. */
    @Override
    public List<Handler<?>> handlers(HandlerContext shared) {
        return List.of(new FaultRulesHandler(rules));
    }

    @Override
    public void serve() {
        LOG.warn(FaultAdmin.NOTICE);
    }
}
