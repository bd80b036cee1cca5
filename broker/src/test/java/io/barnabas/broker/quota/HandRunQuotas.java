package io.barnabas.broker.quota;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.QuotaEntity;
import io.barnabas.protocol.wire.ApiMessage;

/** The quotas of a node with the listeners EXTERNAL and INTERNAL, whose time and metadata a test changes. */
public final class HandRunQuotas {
    public final Telemetry telemetry = new Telemetry();
    public final HandRunNames names = new HandRunNames();
    public final QuotaManager quotas;
    private final BrokerConfig config;
    private MetadataImage image = MetadataImage.EMPTY;
    private long nowMs;

    public HandRunQuotas(Map<String, String> settings) {
        this(settings, Map.of());
    }

    /** @param hosts the address of each name that resolves at the start */
    public HandRunQuotas(Map<String, String> settings, Map<String, String> hosts) {
        names.addresses.putAll(hosts);
        var all = new HashMap<>(Map.of(
                "process.roles", "broker",
                "node.id", "1",
                "controller.quorum.voters", "2@127.0.0.102:9093",
                "controller.listener.names", "CONTROLLER",
                "listener.security.protocol.map", "EXTERNAL:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT",
                "inter.broker.listener.name", "INTERNAL",
                "listeners", "EXTERNAL://127.0.0.1:9092,INTERNAL://127.0.0.1:9094"));
        all.putAll(settings);
        config = BrokerConfig.of(all);
        quotas = new QuotaManager(config, telemetry, () -> nowMs, names);
    }

    public long nanoTime() {
        return nowMs * 1_000_000;
    }

    public void pass(long ms) {
        nowMs += ms;
    }

    public void set(QuotaEntity entity, String key, double limit) {
        apply(entity.toRecord(key).value(limit));
    }

    public void remove(QuotaEntity entity, String key) {
        apply(entity.toRecord(key).remove(true));
    }

    /** Replaces the dynamic configs of all brokers. */
    public void configure(Map<String, String> ofCluster) {
        quotas.reconfigure(config.withDynamic(ofCluster, Map.of()));
    }

    public void apply(ApiMessage record) {
        var change = MetadataChange.of(image, List.of(record), image.index() + 1);
        image = change.after();
        quotas.apply(change);
    }

    /** The quota of one user; of the default user for null. */
    public static QuotaEntity user(String name) {
        return QuotaEntity.of(QuotaEntity.USER, name);
    }

    /** The quota of one client id; of the default id for null. */
    public static QuotaEntity client(String id) {
        return QuotaEntity.of(QuotaEntity.CLIENT_ID, id);
    }
}
