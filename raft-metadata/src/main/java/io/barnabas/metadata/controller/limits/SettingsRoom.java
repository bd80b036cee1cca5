package io.barnabas.metadata.controller.limits;

import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;

import io.barnabas.metadata.controller.decision.Refusal;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.HeapWeight;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.metadata.ConfigRecord;
import io.barnabas.protocol.metadata.DelegationTokenRecord;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Refuses configs, ACLs, users, quotas and delegation tokens that would not fit into the heap of a node (decision 17). What
 * does not grow is never refused. An object counts what one request adds; its methods return null if there is room, and
 * otherwise count nothing.
 */
public final class SettingsRoom {
    private static final long MIN_BYTES_OF_REQUEST = 8 << 20;

    private final MetadataImage image;
    private final RequesterScope scope;
    private final Map<ResourceType, UserShare> shares = new EnumMap<>(ResourceType.class);

    /** The node with the least room. */
    private String node = "the active controller";

    private PartitionHeap heapOfNode;
    private PartitionHeap smallest;
    private long maxBytes;
    private long bytes;
    private long writtenBytes;

    public SettingsRoom(MetadataImage image, PartitionHeap ofController, RequesterScope scope) {
        this.image = image;
        this.scope = scope;
        var topics = image.topics();
        bytes = image.settingsBytes();
        heapOfNode = ofController;
        smallest = ofController;
        maxBytes = ofController.maxSettingsBytes(0, topics.size(), topics.partitionCount());
        for (var broker : image.cluster().brokers()) {
            var heap = PartitionHeap.of(broker);
            if (heap == null) {
                continue;
            }
            smallest = heap.heapBytes() < smallest.heapBytes() ? heap : smallest;
            long most = heap.maxSettingsBytes(topics.replicasOn(broker.id()), topics.size(), topics.partitionCount());
            if (most < maxBytes) {
                maxBytes = most;
                heapOfNode = heap;
                node = "broker " + broker.id();
            }
        }
    }

    /** All settings, with what this request has added. */
    long bytes() {
        return bytes;
    }

    /** Counts what needs a permission on the cluster. It has a reserve, so that an administrator can still deny a user. */
    public Refusal addOfCluster(long growth) {
        return add(growth, maxBytes + maxBytes / 8);
    }

    private Refusal add(long growth, long most) {
        if (growth > 0 && bytes + growth > most) {
            return new Refusal(
                    ErrorCode.POLICY_VIOLATION,
                    "The configs, ACLs, users, quotas and delegation tokens of the cluster would take "
                            + kib(bytes + growth) + ", but the heap of " + heapOfNode.mib() + " MiB of " + node
                            + " has room for " + kib(most) + ". Delete some of them, or restart that node with a"
                            + " larger -Xmx in KAFKA_HEAP_OPTS.");
        }
        bytes += growth;
        return null;
    }

    /** Counts the records that change the configs of one resource. */
    public Refusal addConfigs(ResourceType type, String name, List<? extends ApiMessage> records) {
        var existing = image.configs().of(type, name);
        long written = 0;
        long growth = 0;
        boolean addsKey = false;
        for (var record : records) {
            if (record instanceof ConfigRecord config) {
                var old = existing.get(config.name());
                growth -= old == null ? 0 : HeapWeight.ofConfig(name, config.name(), old);
                written += config.value() == null ? 0 : HeapWeight.of(config);
                addsKey |= old == null && config.value() != null;
            }
        }
        growth += written;
        if (addsKey && SecurityLimits.isTooLong(name)) {
            return Refusal.invalidRequest(SecurityLimits.tooLong("The name of a resource that gets a config"));
        }
        long mostOfRequest = Math.max(MIN_BYTES_OF_REQUEST, smallest.percent(8));
        if (written > 0 && writtenBytes + written > mostOfRequest) {
            return new Refusal(
                    ErrorCode.POLICY_VIOLATION,
                    "One request may set configs that take at most " + kib(mostOfRequest) + ". Use several requests.");
        }
        var refusal = type == ResourceType.TOPIC || type == ResourceType.GROUP
                ? addOfUser(type, growth)
                : addOfCluster(growth);
        writtenBytes += refusal == null ? written : 0;
        return refusal;
    }

    private Refusal addOfUser(ResourceType type, long growth) {
        var isOwn = type == ResourceType.TOPIC ? scope.topics() : scope.groups();
        if (isOwn == null || growth <= 0) {
            return add(growth, maxBytes);
        }
        var share = shares.computeIfAbsent(type, first -> share(type, isOwn));
        var more = new OwnedAmount();
        more.configBytes = growth;
        var refusal = share.refusal(more);
        if (refusal == null) {
            refusal = add(growth, maxBytes);
        }
        if (refusal == null) {
            share.add(more);
        }
        return refusal;
    }

    private UserShare share(ResourceType type, Predicate<String> isOwn) {
        var all = new OwnedAmount();
        all.configBytes = image.configs().heapBytes();
        var what = "The configs of the " + type.name().toLowerCase(Locale.ROOT) + "s that this user may change";
        return new UserShare(
                image.index(),
                all,
                type == ResourceType.TOPIC ? scope.holdings().topicConfigs : scope.holdings().groupConfigs,
                own -> own.configBytes = image.configs().heapBytes(type, isOwn),
                own -> own.configBytes > smallest.maxSettingsBytesOfUser()
                        ? beyondShare(what, own.configBytes, "Delete")
                        : null);
    }

    public Refusal addToken(DelegationTokenRecord token) {
        long growth = HeapWeight.of(token);
        long most = smallest.maxSettingsBytesOfUser();
        if (image.tokens().heapBytes() + growth > most) {
            long own = image.tokens().all().stream()
                    .filter(other -> other.requester().equals(token.requester()))
                    .mapToLong(HeapWeight::of)
                    .sum();
            if (own + growth > most) {
                return beyondShare("The delegation tokens that this user has requested", own + growth, "Expire");
            }
        }
        return add(growth, maxBytes);
    }

    private Refusal beyondShare(String what, long own, String remedy) {
        return new Refusal(
                ErrorCode.POLICY_VIOLATION,
                what + " would take " + kib(own) + ", but one user has room for "
                        + kib(smallest.maxSettingsBytesOfUser()) + " in the smallest heap of the cluster ("
                        + smallest.mib() + " MiB). " + remedy + " some of them, or restart the nodes with a larger -Xmx"
                        + " in KAFKA_HEAP_OPTS.");
    }

    private static String kib(long someBytes) {
        return (someBytes >> 10) + " KiB";
    }
}
