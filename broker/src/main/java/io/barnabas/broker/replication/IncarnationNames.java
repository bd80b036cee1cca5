package io.barnabas.broker.replication;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.FetchRequest;

/** The names of brokers' processes for {@link IntendedLeader}, kept because each fetch needs one. Any thread. */
public final class IncarnationNames {
    private static final String PREFIX = "incarnation ";

    private final Map<Integer, NamedIncarnation> byBroker = new ConcurrentHashMap<>();

    private record NamedIncarnation(Uuid id, String name) {}

    /** Whether a request is meant for another process than the one that is registered as this broker. */
    public boolean isOther(FetchRequest request, int brokerId, MetadataImage image) {
        var intended = request.clusterId();
        return intended != null && intended.startsWith(PREFIX) && !intended.equals(nameOf(brokerId, image));
    }

    /** Null if the broker is not registered. */
    String nameOf(int brokerId, MetadataImage image) {
        var broker = image.cluster().broker(brokerId);
        if (broker == null) {
            return null;
        }
        var known = byBroker.get(brokerId);
        if (known == null || !known.id.equals(broker.incarnationId())) {
            known = new NamedIncarnation(broker.incarnationId(), PREFIX + broker.incarnationId());
            byBroker.put(brokerId, known);
        }
        return known.name;
    }
}
