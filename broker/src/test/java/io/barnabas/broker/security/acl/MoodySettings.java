package io.barnabas.broker.security.acl;

import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.immutable.ImmutableMap;
import org.pcollections.PMap;

/** The settings of a node with the {@link MoodyAuthorizer}. */
public final class MoodySettings {
    private MoodySettings() {}

    public static Map<String, String> of(Path folder) {
        var jars = Stream.of(
                        MoodyAuthorizer.class, Admin.class, StandardAuthorizer.class, ImmutableMap.class, PMap.class)
                .map(type -> Path.of(URI.create(type.getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toString()))
                        .toString());
        return new HashMap<>(Map.of(
                "authorizer.class.name",
                MoodyAuthorizer.class.getName(),
                "plugin.path",
                jars.collect(Collectors.joining(",")),
                MoodyAuthorizer.FOLDER,
                folder.toString(),
                "allow.everyone.if.no.acl.found",
                "true",
                "offsets.topic.num.partitions",
                "1",
                "transaction.state.log.num.partitions",
                "1",
                "group.consumer.heartbeat.interval.ms",
                "100",
                "group.consumer.min.heartbeat.interval.ms",
                "100"));
    }
}
