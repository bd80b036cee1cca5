package io.barnabas.broker;

import java.util.List;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.handler.cluster.ConsumerReports;
import io.barnabas.broker.handler.cluster.ControllerReports;
import io.barnabas.broker.handler.cluster.DoctorReports;
import io.barnabas.broker.handler.cluster.NodeReportHandler;
import io.barnabas.broker.handler.cluster.SegmentReports;
import io.barnabas.broker.handler.cluster.ShareReports;
import io.barnabas.broker.handler.cluster.StrayLogsHandler;
import io.barnabas.broker.handler.data.FetchWatches;
import io.barnabas.broker.request.Handler;
import io.barnabas.storage.store.LogStore;

/** The part of a broker that reports its state to commands such as {@code barnabas doctor}. */
final class ReportsPart implements BrokerPart {
    private final NodeReportHandler reports;
    private final StrayLogsHandler strays;

    ReportsPart(
            BrokerContext context,
            LogStore logs,
            Cluster cluster,
            FetchWatches fetches,
            GroupsPart groups,
            TransactionsPart transactions,
            ShareFetchPart shareFetch) {
        var clock = context.environment().clock();
        strays = new StrayLogsHandler(logs, context.environment().readThreads());
        reports = new NodeReportHandler(
                context.telemetry(),
                groups.coordinator().rebalances(),
                new ShareReports(shareFetch::snapshots, cluster, clock::nowMs),
                new DoctorReports(
                        context.telemetry(),
                        context.config(),
                        logs,
                        context.stateBudget(),
                        groups.coordinator(),
                        transactions.coordinator()),
                new ControllerReports(context.controller(), context.image()),
                new SegmentReports(logs, context.environment().readThreads()),
                new ConsumerReports(
                        groups.coordinator(),
                        cluster,
                        fetches,
                        context.environment().timer(),
                        clock),
                context.controller(),
                strays::count,
                () -> Build.read().version(),
                clock);
    }

    /** Other brokers ask for the time, and send only what is listed for them. */
    @Override
    public List<Handler<?>> handlers(HandlerContext shared) {
        return List.of(reports);
    }

    @Override
    public List<Handler<?>> unlistedHandlers(HandlerContext shared) {
        return List.of(strays);
    }
}
