package io.barnabas.broker;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.controlplane.NodeConfig;
import io.barnabas.broker.controlplane.channel.ControllerChannel;
import io.barnabas.broker.peer.Peers;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.quorum.MetadataDamage;
import io.barnabas.storage.runtime.StateBudget;

/**
 * What every part of a broker builds on.
 *
 * @param image the committed metadata, which the parts may not have applied yet
 * @param brokerEpoch the epoch of this broker's registration
 * @param isUnfenced whether the controller's recent heartbeat responses say that this broker is unfenced
 */
record BrokerContext(
        BrokerConfig config,
        NodeConfig nodeConfig,
        BrokerEnvironment environment,
        Telemetry telemetry,
        StateBudget stateBudget,
        Supplier<MetadataImage> image,
        Supplier<List<MetadataDamage>> metadataDamage,
        ControllerChannel controller,
        Peers peers,
        LongSupplier brokerEpoch,
        BooleanSupplier isUnfenced) {}
