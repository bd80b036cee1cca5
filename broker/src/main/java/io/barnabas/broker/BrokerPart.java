package io.barnabas.broker;

import java.util.List;

import io.barnabas.broker.request.Handler;

/**
 * A feature of a broker, such as groups or tiered storage. {@link BrokerParts} creates it, and the broker
 * calls each method once, in the order in which they stand here. If the start fails, {@link #close} comes
 * early. A part that follows the metadata also needs a place in the ordered list of {@link BrokerServer}.
 */
interface BrokerPart extends AutoCloseable {
    /** Creates the handlers that ApiVersions lists. No partition is online yet. */
    default List<Handler<?>> handlers(HandlerContext shared) {
        return List.of();
    }

    /** Creates the handlers of our own commands, which ApiVersions does not list. */
    default List<Handler<?>> unlistedHandlers(HandlerContext shared) {
        return List.of();
    }

    /** Starts the background work. The broker is unfenced, and is about to accept clients. */
    default void serve() {}

    /** Declares the metrics. To save start time, this may happen much later, on another thread, or never. */
    default void registerMetrics() {}

    /** Ends the part's work, after the controlled shutdown and before the logs close. */
    @Override
    default void close() {}
}
