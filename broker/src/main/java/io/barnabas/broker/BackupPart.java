package io.barnabas.broker;

import java.util.List;
import java.util.Optional;

import io.barnabas.broker.backup.BackupContext;
import io.barnabas.broker.backup.BackupHealth;
import io.barnabas.broker.backup.BackupManager;
import io.barnabas.broker.controlplane.InternalTopic;
import io.barnabas.broker.controlplane.channel.AutoTopics;
import io.barnabas.broker.handler.backup.BackupJobHandler;
import io.barnabas.broker.handler.backup.BackupStepHandler;
import io.barnabas.broker.handler.backup.ListBackupsHandler;
import io.barnabas.broker.handler.cluster.RestoreTopicHandler;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.tier.StoreThreads;
import io.barnabas.broker.tier.TierConfig;

/** The part of a broker that makes and restores backups. Without a store, it creates only its handlers. */
final class BackupPart implements BrokerPart {
    private final BrokerContext context;
    private final ReplicasPart replicas;
    private final TierPart tier;
    private final GroupsPart groups;
    private final TransactionsPart transactions;
    private final SharePart share;
    private final AutoTopics autoTopics;
    private volatile BackupManager manager;

    BackupPart(
            BrokerContext context,
            ReplicasPart replicas,
            TierPart tier,
            GroupsPart groups,
            TransactionsPart transactions,
            SharePart share,
            AutoTopics autoTopics) {
        this.context = context;
        this.replicas = replicas;
        this.tier = tier;
        this.groups = groups;
        this.transactions = transactions;
        this.share = share;
        this.autoTopics = autoTopics;
        context.telemetry()
                .healthSource(health -> tier.existing().ifPresent(tiers -> BackupHealth.report(tiers, health)));
    }

    @Override
    public List<Handler<?>> handlers(HandlerContext shared) {
        return List.of(new BackupStepHandler(this::manager));
    }

    @Override
    public List<Handler<?>> unlistedHandlers(HandlerContext shared) {
        return List.of(
                new ListBackupsHandler(this::manager),
                new BackupJobHandler(this::manager),
                new RestoreTopicHandler(shared.forwarding()::forward, context.config()));
    }

    private Optional<BackupManager> manager() {
        return Optional.ofNullable(manager);
    }

    @Override
    public void serve() {
        if (new TierConfig(context.config()).url().isEmpty()) {
            return;
        }
        manager = new BackupManager(new BackupContext(
                tier.manager(),
                replicas.cluster(),
                context.peers(),
                groups.coordinator(),
                transactions.coordinator(),
                share.states(),
                () -> autoTopics.create(InternalTopic.OFFSETS),
                new StoreThreads(context.environment().threads(), "backup", BackupContext.THREADS)));
        manager.start();
    }

    @Override
    public void close() {
        if (manager != null) {
            manager.close();
        }
    }
}
