package io.barnabas.broker.tool.script;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

import io.barnabas.broker.client.access.AclRole;
import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.acl.AclPermission;
import io.barnabas.protocol.acl.AclResourceType;
import io.barnabas.protocol.acl.PatternType;
import io.barnabas.protocol.acl.ResourcePattern;
import joptsimple.OptionParser;

/** The resources and ACLs that the options of {@code kafka-acls.sh} name. */
final class AclOptions {
    private static final String PATTERN_TYPE = "resource-pattern-type";
    private static final Map<String, AclResourceType> RESOURCES = new TreeMap<>(Map.of(
            "topic", AclResourceType.TOPIC,
            "group", AclResourceType.GROUP,
            "transactional-id", AclResourceType.TRANSACTIONAL_ID,
            "delegation-token", AclResourceType.DELEGATION_TOKEN,
            "user-principal", AclResourceType.USER));

    private final ScriptCall call;
    private final PatternType patternType;

    /** Refuses options that do not fit together. */
    AclOptions(ScriptCall call) {
        this.call = call;
        check();
        var pattern = call.value(PATTERN_TYPE).orElse("literal");
        patternType = Stream.of(PatternType.values())
                .filter(type -> type != PatternType.UNKNOWN && type.name().equalsIgnoreCase(pattern))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "Cannot parse argument '" + pattern + "' of option " + PATTERN_TYPE));
    }

    static void declare(OptionParser parser) {
        parser.accepts("add", "adds ACLs");
        parser.accepts("remove", "removes ACLs; without a principal, all those of the resources");
        parser.accepts("list", "lists the ACLs of the resources, or all");
        RESOURCES
                .keySet()
                .forEach(option -> takes(parser, option, "NAME", "a resource; '*' stands for all of its type"));
        parser.accepts("cluster", "the cluster as a resource");
        takes(
                parser,
                PATTERN_TYPE,
                "TYPE",
                "literal (the default) or prefixed; for --list and --remove also any or match");
        takes(parser, "operation", "NAME", "such as Read, Write or DescribeConfigs; All if not given");
        takes(parser, "allow-principal", "TYPE:NAME", "who gets the permission; User:* stands for everybody");
        takes(parser, "deny-principal", "TYPE:NAME", "who is refused, whatever other ACLs allow");
        takes(parser, "allow-host", "ADDRESS", "from where --allow-principal counts; '*' if not given");
        takes(parser, "deny-host", "ADDRESS", "from where --deny-principal counts; '*' if not given");
        parser.accepts("principal", "lists only the ACLs of this principal")
                .withOptionalArg()
                .describedAs("TYPE:NAME");
        parser.accepts("producer", "Write, Describe and Create on topics; Write and Describe on transactional ids");
        parser.accepts("consumer", "Read and Describe on topics; Read on groups");
        parser.accepts("idempotent", "with --producer, also IdempotentWrite on the cluster");
    }

    private static void takes(OptionParser parser, String option, String value, String description) {
        parser.accepts(option, description).withRequiredArg().describedAs(value);
    }

    private void check() {
        refuseIf(
                Stream.of("add", "remove", "list").filter(call::has).count() != 1,
                "Command must include exactly one action: --list, --add or --remove");
        call.exclude("list", "producer", "consumer", "allow-host", "allow-principal", "deny-host", "deny-principal");
        call.exclude("producer", "operation", "deny-principal", "deny-host");
        call.exclude("consumer", "operation", "deny-principal", "deny-host");
        refuseIf(call.has("principal") && !call.has("list"), "--principal needs --list.");
        refuseIf(call.has("producer") && !call.has("topic"), "--producer needs --topic.");
        refuseIf(call.has("idempotent") && !call.has("producer"), "--idempotent needs --producer.");
        if (call.has("consumer")) {
            refuseIf(!call.has("topic") || !call.has("group"), "--consumer needs --topic and --group.");
            if (!call.has("producer")) {
                call.exclude("consumer", "cluster", "transactional-id");
            }
        }
    }

    private static void refuseIf(boolean isWrong, String sentence) {
        if (isWrong) {
            throw new UsageException(sentence);
        }
    }

    Set<ResourcePattern> resources() {
        var resources = new TreeSet<>(ResourcePattern.ORDER);
        // As in Kafka, only a transactional id keeps the blanks around it.
        RESOURCES.forEach((option, type) -> call.values(option)
                .forEach(name -> resources.add(new ResourcePattern(
                        type, type == AclResourceType.TRANSACTIONAL_ID ? name : name.trim(), patternType))));
        if (call.has("cluster") && patternType == PatternType.LITERAL) {
            resources.add(ResourcePattern.CLUSTER);
        } else if (call.has("cluster")) {
            call.streams().err().println("WARN --cluster has no effect, because the pattern type is not literal.");
        }
        return resources;
    }

    /** The values of an option that takes principals. */
    Set<String> principals(String option) {
        var principals = new TreeSet<String>();
        for (var principal : call.values(option)) {
            if (!principal.contains(":")) {
                throw new IllegalArgumentException(
                        "expected a string in format principalType:principalName but got " + principal.trim());
            }
            principals.add(principal.trim());
        }
        return principals;
    }

    Map<ResourcePattern, Set<AclBinding>> toAdd() {
        refuseIf(
                patternType != PatternType.LITERAL && patternType != PatternType.PREFIXED,
                "--add needs the pattern type literal or prefixed.");
        var acls = byResource();
        refuseIf(acls.values().stream().anyMatch(Set::isEmpty), "--add needs --allow-principal or --deny-principal.");
        return acls;
    }

    /** The ACLs for each resource. They are empty if the options name no principal. */
    Map<ResourcePattern, Set<AclBinding>> byResource() {
        var resources = resources();
        refuseIf(resources.isEmpty(), "A resource is needed, such as --topic, --group or --cluster.");
        if (call.has("idempotent")) {
            resources.add(ResourcePattern.CLUSTER);
        }
        Map<ResourcePattern, Set<AclBinding>> byResource = new TreeMap<>(ResourcePattern.ORDER);
        for (var resource : resources) {
            var operations = call.has("producer") || call.has("consumer")
                    ? operationsOfRoles(resource.type())
                    : namedOperations();
            var acls = new TreeSet<>(AclBinding.ORDER);
            for (var operation : operations) {
                acls.addAll(acls(resource, operation, AclPermission.ALLOW, "allow"));
                acls.addAll(acls(resource, operation, AclPermission.DENY, "deny"));
            }
            acls.forEach(AclOptions::checkOperation);
            if (!operations.isEmpty()) {
                byResource.put(resource, acls);
            }
        }
        return byResource;
    }

    private List<AclOperation> operationsOfRoles(AclResourceType type) {
        List<AclOperation> operations = new ArrayList<>();
        if (call.has("producer") && (type != AclResourceType.CLUSTER || call.has("idempotent"))) {
            operations.addAll(AclRole.PRODUCER.operations(type));
        }
        if (call.has("consumer")) {
            operations.addAll(AclRole.CONSUMER.operations(type));
        }
        return operations;
    }

    private List<AclOperation> namedOperations() {
        return !call.has("operation")
                ? List.of(AclOperation.ALL)
                : call.values("operation").stream()
                        .map(name -> AclOperation.named(name)
                                .orElseThrow(() -> new UsageException("There is no operation " + name + ".")))
                        .toList();
    }

    private List<AclBinding> acls(
            ResourcePattern resource, AclOperation operation, AclPermission permission, String verb) {
        var hosts = call.has(verb + "-host") ? call.values(verb + "-host") : List.of(AclBinding.WILDCARD);
        return principals(verb + "-principal").stream()
                .flatMap(principal -> hosts.stream()
                        .map(host -> new AclBinding(resource, principal, host.trim(), operation, permission)))
                .toList();
    }

    private static void checkOperation(AclBinding acl) {
        var type = acl.resource().type();
        refuseIf(
                acl.operation() != AclOperation.ALL && !type.operations().contains(acl.operation()),
                "A resource of the type " + type + " has only the operations " + type.operations() + " and ALL.");
    }
}
