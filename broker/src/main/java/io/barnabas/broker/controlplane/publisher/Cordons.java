package io.barnabas.broker.controlplane.publisher;

import io.barnabas.broker.controlplane.NodeConfig;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.storage.store.LogStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps new replicas out of the log directories in {@code cordoned.log.dirs} (KIP-1066), and follows changes of that
 * config. It cordons the directories on this broker and reports them to the controller. The controller places no
 * replicas on a broker whose directories are all cordoned. Called on the thread that applies metadata.
 */
public final class Cordons {
    private static final Logger LOG = LoggerFactory.getLogger(Cordons.class);

    private final int brokerId;
    private final NodeConfig config;
    private final LogStore logs;
    private final Runnable changed;

    /**
     * @param changed reports a change to the controller. Not called at start, because the first heartbeat reports the
     *     cordoned directories
     */
    public Cordons(int brokerId, NodeConfig config, LogStore logs, Runnable changed) {
        this.brokerId = brokerId;
        this.config = config;
        this.logs = logs;
        this.changed = changed;
    }

    /** Must be called before the new replicas of this change are created. */
    public void apply(MetadataChange change) {
        if (change.configs(ResourceType.BROKER).isEmpty()
                && !change.changesMoves()
                && change.before() != MetadataImage.EMPTY) {
            return;
        }
        var wanted = config.at(change.after()).cordonedLogDirs();
        // "cluster remove" cordons a broker without changing its config.
        boolean isLeaving = change.after().moves().job().cordonedBrokers().contains(brokerId);
        boolean anyChange = false;
        for (var directory : logs.directories()) {
            boolean cordon = isLeaving || wanted.contains(directory.path());
            if (cordon != directory.isCordoned()) {
                LOG.info(
                        "Log directory {} {}",
                        directory,
                        cordon ? "is cordoned: it takes no new replicas" : "takes new replicas again");
                directory.cordon(cordon);
                anyChange = true;
            }
        }
        if (anyChange) {
            changed.run();
        }
    }
}
