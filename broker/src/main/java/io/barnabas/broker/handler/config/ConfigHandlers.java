package io.barnabas.broker.handler.config;

import java.util.List;

import io.barnabas.broker.config.TlsChangeCheck;
import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.controlplane.NodeConfig;
import io.barnabas.broker.request.ControllerCall;
import io.barnabas.broker.request.Handler;
import io.barnabas.protocol.message.AlterConfigsRequest;
import io.barnabas.protocol.message.AlterConfigsResponse;
import io.barnabas.protocol.message.IncrementalAlterConfigsRequest;
import io.barnabas.protocol.message.IncrementalAlterConfigsResponse;

/** The handlers that read and change configs. */
public final class ConfigHandlers {
    private ConfigHandlers() {}

    /** The handlers of a broker. It checks changes of its own configs before it forwards them to the controller. */
    public static List<Handler<?>> ofBroker(
            NodeConfig config,
            TlsChangeCheck tls,
            Cluster cluster,
            ControllerCall<AlterConfigsRequest, AlterConfigsResponse> alter,
            ControllerCall<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse> incrementalAlter) {
        var changes = new ConfigChanges(config, cluster, true, tls);
        return List.of(
                new DescribeConfigsHandler(config, cluster),
                new ListConfigResourcesHandler(cluster),
                new AlterConfigsHandler(changes, alter),
                new IncrementalAlterConfigsHandler(changes, incrementalAlter));
    }

    /** The handlers of a controller. As in Kafka, the controller does not check changes of a broker's configs. */
    public static List<Handler<?>> ofController(
            NodeConfig config,
            Cluster cluster,
            ControllerCall<AlterConfigsRequest, AlterConfigsResponse> alter,
            ControllerCall<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse> incrementalAlter) {
        var changes = new ConfigChanges(config, cluster, false, TlsChangeCheck.NONE);
        return List.of(
                new DescribeConfigsHandler(config, cluster),
                new AlterConfigsHandler(changes, alter),
                new IncrementalAlterConfigsHandler(changes, incrementalAlter));
    }
}
