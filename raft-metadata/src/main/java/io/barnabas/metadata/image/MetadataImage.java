package io.barnabas.metadata.image;

import java.util.List;
import java.util.stream.Stream;

import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.protocol.metadata.BrokerRegistrationChangeRecord;
import io.barnabas.protocol.metadata.ClearElrRecord;
import io.barnabas.protocol.metadata.ConfigRecord;
import io.barnabas.protocol.metadata.FeatureLevelRecord;
import io.barnabas.protocol.metadata.FenceBrokerRecord;
import io.barnabas.protocol.metadata.LeaderHandoverRecord;
import io.barnabas.protocol.metadata.NoOpRecord;
import io.barnabas.protocol.metadata.PartitionChangeRecord;
import io.barnabas.protocol.metadata.PartitionRecord;
import io.barnabas.protocol.metadata.ProducerIdsRecord;
import io.barnabas.protocol.metadata.RegisterBrokerRecord;
import io.barnabas.protocol.metadata.RegisterControllerRecord;
import io.barnabas.protocol.metadata.RemoveTopicRecord;
import io.barnabas.protocol.metadata.TopicRecord;
import io.barnabas.protocol.metadata.UnfenceBrokerRecord;
import io.barnabas.protocol.metadata.UnregisterBrokerRecord;
import io.barnabas.protocol.metadata.UnregisterControllerRecord;
import io.barnabas.protocol.metadata.ZkMigrationStateRecord;
import io.barnabas.protocol.tier.BackupName;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * The cluster's metadata after all records up to one index of the Raft log. Immutable; {@link #apply} costs O(log n).
 * Parts that a record does not touch remain the same objects, so {@code ==} is a cheap way to see whether they changed.
 *
 * <p>The records are Kafka's, and those of {@link BarnabasImage}. A record type that cannot be kept is refused with
 * {@link MetadataException}, never skipped.
 */
public final class MetadataImage {
    public static final MetadataImage EMPTY = new MetadataImage(
            0,
            TopicsImage.EMPTY,
            ClusterImage.EMPTY,
            ConfigsImage.EMPTY,
            FeaturesImage.EMPTY,
            ProducerIdsImage.EMPTY,
            ControllersImage.EMPTY,
            SecurityImage.EMPTY,
            BarnabasImage.EMPTY);

    private final long index;
    private final TopicsImage topics;
    private final ClusterImage cluster;
    private final ConfigsImage configs;
    private final FeaturesImage features;
    private final ProducerIdsImage producerIds;
    private final ControllersImage controllers;
    private final SecurityImage security;
    private final BarnabasImage own;

    private MetadataImage(
            long index,
            TopicsImage topics,
            ClusterImage cluster,
            ConfigsImage configs,
            FeaturesImage features,
            ProducerIdsImage producerIds,
            ControllersImage controllers,
            SecurityImage security,
            BarnabasImage own) {
        this.index = index;
        this.topics = topics;
        this.cluster = cluster;
        this.configs = configs;
        this.features = features;
        this.producerIds = producerIds;
        this.controllers = controllers;
        this.security = security;
        this.own = own;
    }

    /** The index of the last record batch in this image; 0 before the first. Indexes have gaps. */
    public long index() {
        return index;
    }

    public TopicsImage topics() {
        return topics;
    }

    public ClusterImage cluster() {
        return cluster;
    }

    public ConfigsImage configs() {
        return configs;
    }

    public FeaturesImage features() {
        return features;
    }

    public ProducerIdsImage producerIds() {
        return producerIds;
    }

    public ControllersImage controllers() {
        return controllers;
    }

    public SecurityImage security() {
        return security;
    }

    public AclsImage acls() {
        return security.acls();
    }

    public ScramImage scram() {
        return security.scram();
    }

    public ClientQuotasImage clientQuotas() {
        return security.clientQuotas();
    }

    public TokensImage tokens() {
        return security.tokens();
    }

    /** The {@link HeapWeight} of the settings: configs, ACLs, users, quotas, delegation tokens and our own records. */
    public long settingsBytes() {
        return configs.heapBytes()
                + acls().heapBytes()
                + scram().heapBytes()
                + clientQuotas().heapBytes()
                + tokens().heapBytes()
                + own.heapBytes();
    }

    BarnabasImage own() {
        return own;
    }

    public MetadataHistory history() {
        return new MetadataHistory(this);
    }

    public MovesImage moves() {
        return own.moves();
    }

    public TiersImage tiers() {
        return own.tiers();
    }

    public SchemaTopicImage schemaTopic() {
        return own.schemaTopic();
    }

    public MirrorImage mirror() {
        return new MirrorImage(this);
    }

    /** No lower producer id is given out, because batches that were copied or restored may have it. */
    public long firstProducerId() {
        return Math.max(mirror().firstProducerId(), tiers().firstProducerId());
    }

    /** Whether this cluster may give out an id that another producer has in the batches of a backup. */
    public boolean sharesProducerIdsWith(BackupName backup, long nextIdOfBackup) {
        boolean isOwn = backup.cluster().equals(tiers().storeName()) && nextIdOfBackup <= producerIds.nextProducerId();
        return !isOwn && firstProducerId() <= nextIdOfBackup;
    }

    /** Returns the same metadata with another index. */
    public MetadataImage at(long newIndex) {
        return new MetadataImage(newIndex, topics, cluster, configs, features, producerIds, controllers, security, own);
    }

    /** Applies all records in order. */
    public MetadataImage applyAll(List<? extends ApiMessage> records) {
        var next = this;
        for (var record : records) {
            next = next.apply(record);
        }
        return next;
    }

    /**
     * Returns the metadata after one more record. The index does not change.
     *
     * @throws MetadataException if the record contradicts this image, or has a type that cannot be kept
     */
    public MetadataImage apply(ApiMessage record) {
        if (record instanceof PartitionRecord partition) {
            return with(topics.with(partition, cluster));
        } else if (record instanceof PartitionChangeRecord change) {
            return with(change);
        } else if (record instanceof LeaderHandoverRecord handover) {
            return with(topics.with(handover));
        } else if (record instanceof TopicRecord topic) {
            return with(topics.create(topic.topicId(), topic.name()));
        } else if (record instanceof RemoveTopicRecord removal) {
            var next = without(removal);
            return removal.topicId().equals(schemaTopic().topicId())
                    ? next.apply(schemaTopic().released().toRecord())
                    : next;
        } else if (record instanceof ClearElrRecord clear) {
            return with(topics.clearElr(clear.topicName()));
        } else if (BarnabasImage.isOwn(record)) {
            return new MetadataImage(
                    index, topics, cluster, configs, features, producerIds, controllers, security, own.with(record));
        } else if (record instanceof ConfigRecord config) {
            return new MetadataImage(
                    index,
                    topics,
                    cluster,
                    configs.with(config),
                    features,
                    producerIds,
                    controllers,
                    security,
                    ownAfter(config));
        } else if (record instanceof ProducerIdsRecord ids) {
            return with(ids);
        } else if (record instanceof FeatureLevelRecord level) {
            return new MetadataImage(
                    index, topics, cluster, configs, features.with(level), producerIds, controllers, security, own);
        } else if (record instanceof NoOpRecord || record instanceof ZkMigrationStateRecord) {
            return this;
        }
        return applyToNodes(record);
    }

    private MetadataImage applyToNodes(ApiMessage record) {
        if (record instanceof BrokerRegistrationChangeRecord change) {
            return with(cluster.with(change));
        } else if (record instanceof RegisterBrokerRecord registration) {
            return with(cluster.with(BrokerImage.of(registration)));
        } else if (record instanceof UnregisterBrokerRecord removal) {
            return with(cluster.without(removal.brokerId(), removal.brokerEpoch()));
        } else if (record instanceof FenceBrokerRecord fence) {
            return with(cluster.with(fencing(fence.id(), fence.epoch(), (byte) 1)));
        } else if (record instanceof UnfenceBrokerRecord unfence) {
            return with(cluster.with(fencing(unfence.id(), unfence.epoch(), (byte) -1)));
        } else if (record instanceof RegisterControllerRecord registration) {
            return with(controllers.with(registration));
        } else if (record instanceof UnregisterControllerRecord removal) {
            return with(controllers.without(removal.controllerId()));
        }
        return applyToSecurity(record);
    }

    private MetadataImage applyToSecurity(ApiMessage record) {
        var next = security.with(record);
        if (next == null) {
            throw MetadataException.unsupported(record);
        }
        return new MetadataImage(index, topics, cluster, configs, features, producerIds, controllers, next, own);
    }

    private static BrokerRegistrationChangeRecord fencing(int broker, long epoch, byte change) {
        return new BrokerRegistrationChangeRecord()
                .brokerId(broker)
                .brokerEpoch(epoch)
                .fenced(change);
    }

    private MetadataImage with(PartitionChangeRecord change) {
        var next = with(topics.with(change));
        var id = change.topicId();
        if (!id.equals(schemaTopic().topicId())) {
            return next;
        }
        return next.apply(schemaTopic()
                .after(topics.byId(id).partition(0), next.topics.byId(id).partition(0))
                .toRecord());
    }

    private MetadataImage with(TopicsImage next) {
        return new MetadataImage(index, next, cluster, configs, features, producerIds, controllers, security, own);
    }

    private MetadataImage with(ClusterImage next) {
        return new MetadataImage(index, topics, next, configs, features, producerIds, controllers, security, own);
    }

    private MetadataImage with(ControllersImage next) {
        return new MetadataImage(index, topics, cluster, configs, features, producerIds, next, security, own);
    }

    private MetadataImage without(RemoveTopicRecord removal) {
        var topic = topics.byId(removal.topicId());
        var nextTopics = topics.remove(removal.topicId());
        var nextConfigs = configs.without(ResourceType.TOPIC, topic.name());
        var nextTiers = tiers().withoutTopic(topic.id());
        return new MetadataImage(
                index,
                nextTopics,
                cluster,
                nextConfigs,
                features,
                producerIds,
                controllers,
                security,
                nextTiers == tiers() ? own : own.withTiers(nextTiers));
    }

    /** Whichever decider turns tiering off, the uploads are given up in the same step. */
    private BarnabasImage ownAfter(ConfigRecord config) {
        boolean endsTiering = config.name().equals(TiersImage.ENABLE_KEY)
                && ResourceType.of(config.resourceType()) == ResourceType.TOPIC
                && !TiersImage.isOn(config.value());
        return endsTiering ? ownWithoutTier(topics.byName(config.resourceName())) : own;
    }

    private BarnabasImage ownWithoutTier(TopicImage topic) {
        return topic == null || tiers().of(topic.id()).isEmpty() ? own : own.withTiers(tiers().retire(topic.id()));
    }

    private MetadataImage with(ProducerIdsRecord ids) {
        if (ids.nextProducerId() <= producerIds.nextProducerId()) {
            throw new MetadataException("The next producer id is set to " + ids.nextProducerId() + ", which is below "
                    + producerIds.nextProducerId() + ", the current one: the metadata log is damaged.");
        }
        var next = new ProducerIdsImage(ids.nextProducerId());
        return new MetadataImage(index, topics, cluster, configs, features, next, controllers, security, own);
    }

    /**
     * The content of a snapshot: records that give this image when they are applied to {@link #EMPTY}, except for its
     * index. They are created one by one as the stream is read.
     */
    public Stream<ApiMessage> records() {
        var levels = features.levels().entrySet().stream()
                .map(level -> new FeatureLevelRecord().name(level.getKey()).featureLevel(level.getValue()));
        var ids = producerIds.nextProducerId() == 0
                ? Stream.<ApiMessage>empty()
                : Stream.of(new ProducerIdsRecord()
                        .brokerId(-1)
                        .brokerEpoch(-1)
                        .nextProducerId(producerIds.nextProducerId()));
        return Stream.<Stream<? extends ApiMessage>>of(
                        levels,
                        cluster.brokers().stream().map(BrokerImage::toRecord),
                        topics.all().stream().flatMap(TopicImage::records),
                        configs.records(),
                        ids,
                        controllers.all().stream(),
                        security.records(),
                        own.records().flatMap(record -> LegacyConfigRecords.ifNeeded(this, null, record).stream()))
                .flatMap(part -> part);
    }

    /** Equal if the metadata and the index are equal. */
    @Override
    public boolean equals(Object other) {
        return other instanceof MetadataImage that
                && index == that.index
                && topics.equals(that.topics)
                && cluster.equals(that.cluster)
                && configs.equals(that.configs)
                && features.equals(that.features)
                && producerIds.equals(that.producerIds)
                && controllers.equals(that.controllers)
                && security.equals(that.security)
                && own.equals(that.own);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(index);
    }

    @Override
    public String toString() {
        return "MetadataImage(index " + index + ", " + topics.size() + " topics, "
                + cluster.brokers().size() + " brokers)";
    }
}
