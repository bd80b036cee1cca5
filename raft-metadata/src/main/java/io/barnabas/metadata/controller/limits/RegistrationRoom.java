package io.barnabas.metadata.controller.limits;

import java.util.stream.Stream;

import io.barnabas.metadata.controller.decision.Refusal;
import io.barnabas.metadata.image.BrokerImage;
import io.barnabas.metadata.image.HeapWeight;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Limits the registrations of brokers and controllers. They do not count with the settings, because no client may keep a
 * node from joining.
 */
public final class RegistrationRoom {
    private static final int PERCENT_OF_HEAP = 2;

    private RegistrationRoom() {}

    /**
     * Returns null if there is room. A known node has twice as much, so that it can come back with another listener.
     *
     * @param earlier the registration that this one replaces; null if there is none
     */
    public static Refusal refusal(MetadataImage image, ApiMessage earlier, ApiMessage registration) {
        long growth = HeapWeight.of(registration) - (earlier == null ? 0 : HeapWeight.of(earlier));
        if (growth <= 0) {
            return null;
        }
        long bytes = Stream.<ApiMessage>concat(
                        image.cluster().brokers().stream().map(BrokerImage::toRecord),
                        image.controllers().all().stream())
                .mapToLong(HeapWeight::of)
                .sum();
        long most = PartitionHeap.ofThisProcess().percent(earlier == null ? PERCENT_OF_HEAP : 2 * PERCENT_OF_HEAP);
        return bytes + growth <= most
                ? null
                : new Refusal(
                        ErrorCode.INVALID_REGISTRATION,
                        "The registrations of all nodes would take " + ((bytes + growth) >> 10) + " KiB, but the heap"
                                + " of the active controller has room for " + (most >> 10) + " KiB. Unregister nodes"
                                + " that are gone, or restart the controllers with a larger -Xmx in KAFKA_HEAP_OPTS.");
    }
}
