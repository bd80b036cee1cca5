package io.barnabas.broker.simulation;

import java.util.List;
import java.util.Map;
import java.util.Set;

import io.barnabas.broker.simulation.machines.EventQueue;

/** The settings of one cluster's authorizer, and random ACLs. */
public record RandomAccessRules(boolean hasAuthorizer, boolean allowsEveryone, boolean hasSuperUser) {
    /** A super user of both clusters, like the anonymous brokers. */
    static final String ADMIN = "admin";
    /** Has the permissions that the guide gives it. */
    public static final String MIRROR = "mirror";

    public static final List<String> USERS = List.of("anna", "bruno", "carla");

    static RandomAccessRules of(EventQueue events) {
        return new RandomAccessRules(events.chance(0.85), events.chance(0.5), events.chance(0.3));
    }

    /** Those among {@link #USERS}. */
    Set<String> superUsers() {
        return hasAuthorizer && hasSuperUser ? Set.of(USERS.get(2)) : Set.of();
    }

    Map<String, String> settings() {
        return !hasAuthorizer
                ? Map.of("authorizer.class.name", "")
                : Map.of(
                        "allow.everyone.if.no.acl.found",
                        Boolean.toString(allowsEveryone),
                        "super.users",
                        "User:ANONYMOUS;User:" + ADMIN + (hasSuperUser ? ";User:" + USERS.get(2) : ""));
    }

    /** The arguments of {@code barnabas acl} for a random rule. */
    static String anyRule(MigrationWorld world) {
        var type = world.anyOf(List.of("topic", "topic", "topic", "group", "group", "transactional-id"));
        var names =
                switch (type) {
                    case "topic" -> MigrationWorkload.TOPICS;
                    case "group" -> MigrationWorkload.GROUPS;
                    default -> List.of(MigrationWorkload.TRANSACTIONAL_ID);
                };
        var operations =
                switch (type) {
                    case "topic" -> List.of("all", "read", "write", "delete");
                    case "group" -> List.of("all", "read", "delete");
                    default -> List.of("all", "write");
                };
        var events = world.events();
        var name = world.anyOf(events.chance(0.6) ? names : List.of("pay-*", "*"));
        boolean allows = events.chance(0.7);
        var user = allows && events.chance(0.2) ? "User:*" : world.anyOf(USERS);
        return (allows ? "allow " : "deny ") + user + " " + world.anyOf(operations) + " " + type + ":" + name;
    }
}
