package io.barnabas.broker.controlplane.quorum;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

import io.barnabas.broker.config.Listener;
import io.barnabas.broker.config.SecurityProtocol;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.RegisterControllerRecord;

/**
 * The properties of this node as a member of the metadata quorum, which it sends to other nodes.
 *
 * @param kraftVersion the level of {@code kraft.version} until a client raises it
 * @param directoryId the id of the directory that holds its metadata log
 * @param configured the listeners of the initial voters and of this node, by node id
 */
public record QuorumMember(short kraftVersion, Uuid directoryId, SortedMap<Integer, List<Listener>> configured) {
    /** The listeners of these voters by node id, as they have registered, or else as configured. */
    public SortedMap<Integer, List<Listener>> controllers(Collection<Integer> voters, MetadataImage image) {
        var controllers = new TreeMap<Integer, List<Listener>>();
        voters.forEach(id -> controllers.put(id, configured.getOrDefault(id, List.of())));
        image.controllers().all().stream()
                .filter(controller -> !controller.endPoints().isEmpty())
                .forEach(controller -> controllers.computeIfPresent(
                        controller.controllerId(), (id, known) -> controller.endPoints().stream()
                                .map(QuorumMember::listener)
                                .toList()));
        return controllers;
    }

    /** Listeners differ in their security, so the address of one is of no use with the settings of another. */
    static Optional<Listener> named(String name, List<Listener> listeners) {
        return listeners.stream()
                .filter(listener -> listener.name().equalsIgnoreCase(name))
                .findFirst();
    }

    private static Listener listener(RegisterControllerRecord.ControllerEndpoint endpoint) {
        return new Listener(
                endpoint.name(),
                endpoint.host(),
                endpoint.port(),
                SecurityProtocol.values()[endpoint.securityProtocol()]);
    }
}
