package io.barnabas.broker.tool.security;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.barnabas.protocol.ErrorCode;

/** Says which right a command or script needs. A broker's refusal names only the kind of the resource. */
public final class MissingRight {
    private static final String DESCRIBE = "DESCRIBE";

    /** The operations that a task needs on each kind of resource, if it uses that kind. */
    private record Needs(String topic, String group, String cluster) {}

    private static final Needs TO_LOOK = new Needs(DESCRIBE, DESCRIBE, DESCRIBE);
    private static final Map<String, Needs> BY_TASK = new HashMap<>();

    static {
        define(onAll("CREATE"), "topic create", "kafka-topics --create");
        define(onAll("ALTER"), "topic grow", "kafka-topics --alter");
        define(onAll("DELETE"), "topic delete", "topic trim", "kafka-topics --delete");
        define(onAll("DELETE"), "group delete", "kafka-consumer-groups --delete");
        define(
                new Needs("DESCRIBE and DESCRIBE_CONFIGS", DESCRIBE, DESCRIBE),
                "kafka-topics --describe",
                "cluster status");
        define(
                new Needs("WRITE", DESCRIBE, "WRITE on the topic, or IDEMPOTENT_WRITE"),
                "produce",
                "kafka-console-producer");
        define(onAll("READ"), "consume", "kafka-console-consumer");
        define(onAll("READ"), "group reset", "kafka-consumer-groups --reset-offsets");
        define(new Needs("READ", "DELETE", DESCRIBE), "kafka-consumer-groups --delete-offsets");
        define(new Needs(DESCRIBE, DESCRIBE, "ALTER"), "cluster balance");
        define(new Needs(DESCRIBE, DESCRIBE, "ALTER and DESCRIBE_CONFIGS"), "cluster remove");
        define(new Needs("DESCRIBE and DESCRIBE_CONFIGS", DESCRIBE, "ALTER"), "topic replicate");
        define(onAll("DESCRIBE_CONFIGS"), "config show", "quota list");
        define(onAll("ALTER_CONFIGS"), "quota set", "quota delete");
        define(new Needs("DESCRIBE and ALTER_CONFIGS", "ALTER_CONFIGS", "ALTER_CONFIGS"), "config set");
        define(new Needs("DESCRIBE and ALTER_CONFIGS", "ALTER_CONFIGS", "ALTER_CONFIGS"), "config unset");
        define(
                new Needs("DESCRIBE_CONFIGS", "DESCRIBE_CONFIGS", "DESCRIBE_CONFIGS (for users, also DESCRIBE)"),
                "kafka-configs --describe");
        define(
                new Needs("ALTER_CONFIGS", "ALTER_CONFIGS", "ALTER_CONFIGS (for passwords, ALTER)"),
                "kafka-configs --alter");
        define(onAll("DESCRIBE and DESCRIBE_CONFIGS"), "acl check");
        define(
                new Needs("READ and DESCRIBE_CONFIGS", "DESCRIBE and READ", "DESCRIBE and ALTER"),
                "mirror start",
                "mirror sync",
                "mirror recopy",
                "mirror cut-over",
                "mirror cancel",
                "mirror detach",
                "mirror finish");
        define(new Needs("READ, WRITE and DESCRIBE_CONFIGS", "DESCRIBE and READ", "DESCRIBE and ALTER"), "mirror back");
        define(new Needs("READ and DESCRIBE_CONFIGS", DESCRIBE, DESCRIBE), "mirror verify");
        define(onAll("ALTER"), "user add", "user password", "user remove", "acl allow", "acl deny", "acl remove");
        define(onAll("ALTER (for --list, DESCRIBE)"), "backup");
        define(onAll("ALTER"), "restore", "topic strays", "topic restore");
        define(new Needs("READ", DESCRIBE, DESCRIBE), "schema status");
        define(new Needs("READ", DESCRIBE, "DESCRIBE and ALTER_CONFIGS"), "schema take-over", "schema release");
        define(new Needs("READ", DESCRIBE, "ALTER"), "transaction abort");
        define(
                new Needs(DESCRIBE, "READ", "ALTER"),
                "fault add",
                "fault wait",
                "fault list",
                "fault remove",
                "fault clear",
                "fault move-leader",
                "fault evict-members",
                "fault fence-producer");
        define(onAll("ALTER"), "kafka-acls --add", "kafka-acls --remove", "bootstrap-controller");
        define(
                onAll("ALTER"),
                "cluster add",
                "cluster elect",
                "cluster upgrade",
                "kafka-cluster unregister",
                "kafka-cluster unregister-controller");
        define(onAll("ALTER"), "kafka-metadata-quorum add-controller", "kafka-metadata-quorum remove-controller");
    }

    private MissingRight() {}

    private static Needs onAll(String operation) {
        return new Needs(operation, operation, operation);
    }

    private static void define(Needs needs, String... tasks) {
        List.of(tasks).forEach(task -> BY_TASK.put(task, needs));
    }

    /**
     * The sentence for an error; none if it is no refusal.
     *
     * @param tasks names for what the user has asked for, such as "topic create". The first known one counts
     */
    public static Optional<String> explain(ErrorCode error, List<String> tasks) {
        var needs = tasks.stream()
                .filter(BY_TASK::containsKey)
                .findFirst()
                .map(BY_TASK::get)
                .orElse(TO_LOOK);
        return switch (error) {
            case TOPIC_AUTHORIZATION_FAILED -> sentence(needs.topic() + " on the topic");
            case GROUP_AUTHORIZATION_FAILED -> sentence(needs.group() + " on the group");
            case CLUSTER_AUTHORIZATION_FAILED -> sentence(needs.cluster() + " on the cluster");
            case TRANSACTIONAL_ID_AUTHORIZATION_FAILED -> sentence("WRITE on the transactional id");
            default -> Optional.empty();
        };
    }

    private static Optional<String> sentence(String right) {
        return Optional.of("Your user lacks a permission: this needs " + right
                + ". An administrator can grant it with \"barnabas acl allow\", unless an ACL denies it.");
    }
}
