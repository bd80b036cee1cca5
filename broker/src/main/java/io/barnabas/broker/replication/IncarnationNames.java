package io.barnabas.broker.replication;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.barnabas.metadata.image.ClusterImage;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.message.FetchRequest;

/** The names of brokers' processes for {@link IntendedLeader}, kept because each fetch needs one. Any thread. */
public final class IncarnationNames {
    private static final String PREFIX = "incarnation ";

    private final Map<Integer, NamedIncarnation> byBroker = new ConcurrentHashMap<>();

    /** @param brokers the registrations from which the name was taken */
    private record NamedIncarnation(ClusterImage brokers, String name) {}

    /** Whether a request is meant for another process than the one that is registered as this broker. */
    public boolean isOther(FetchRequest request, int brokerId, MetadataImage image) {
        var intended = request.clusterId();
        return intended != null && intended.startsWith(PREFIX) && !intended.equals(nameOf(brokerId, image));
    }

    /** Null if the broker is not registered. */
    @SuppressWarnings("ReferenceEquality") // An image is immutable, and equals could visit all brokers.
    String nameOf(int brokerId, MetadataImage image) {
        var known = byBroker.get(brokerId);
        if (known == null || known.brokers != image.cluster()) {
            var broker = image.cluster().broker(brokerId);
            if (broker == null) {
                return null;
            }
            known = new NamedIncarnation(image.cluster(), PREFIX + broker.incarnationId());
            byBroker.put(brokerId, known);
        }
        return known.name;
    }
}
