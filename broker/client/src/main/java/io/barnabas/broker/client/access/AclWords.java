package io.barnabas.broker.client.access;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.barnabas.broker.text.Spelling;
import io.barnabas.broker.text.TerminalEscapes;
import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.acl.AclPermission;
import io.barnabas.protocol.acl.AclResourceType;
import io.barnabas.protocol.acl.PatternType;
import io.barnabas.protocol.acl.ResourcePattern;

/** The words of {@code barnabas acl} for principals, operations, resources and hosts. What it prints, it also reads. A mistake throws IllegalArgumentException with a sentence. */
public final class AclWords {
    public static final String USER_TYPE = "User:";

    /** Stands for a star that is part of a name. */
    private static final String ESCAPED_STAR = "\\*";

    private static final Pattern PRINCIPAL = Pattern.compile("[A-Z][A-Za-z]*:.+");
    private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");

    private AclWords() {}

    /**
     * Reads the ACLs for a user.
     *
     * @param operations with commas between them; "producer" and "consumer" stand for several
     * @param host "*", an address or a network; null gives filters for all hosts
     */
    public static List<AclBinding> acls(
            AclPermission permission, String user, String operations, List<String> resources, String host) {
        var principal = principal(user);
        var from = host == null ? null : host(host);
        List<AclBinding> acls = new ArrayList<>();
        for (var word : resources) {
            var resource = resource(word);
            var named = items(operations)
                    .flatMap(operation -> operations(operation, resource.type(), permission))
                    .distinct()
                    .toList();
            if (named.isEmpty()) {
                throw new IllegalArgumentException("A " + operations + " has no permissions on " + word + ".");
            }
            named.forEach(operation -> acls.add(new AclBinding(resource, principal, from, operation, permission)));
        }
        return acls;
    }

    /** Whether a list of operations has the shorthand for a role. */
    public static boolean has(String operations, AclRole role) {
        return items(operations).anyMatch(role.name()::equalsIgnoreCase);
    }

    private static Stream<String> items(String list) {
        return Stream.of(list.split(",", -1)).map(String::strip);
    }

    private static Stream<AclOperation> operations(String word, AclResourceType type, AclPermission permission) {
        // Both roles need DESCRIBE, so denying one of them must leave it to the other.
        return Stream.of(AclRole.values())
                .filter(role -> has(word, role))
                .findFirst()
                .map(role ->
                        role.operations(type).stream().limit(permission == AclPermission.DENY ? 1 : Long.MAX_VALUE))
                .orElseGet(() -> Stream.of(operation(word, type)));
    }

    /** Reads "alice", "User:alice" or a principal of another type. */
    public static String principal(String word) {
        boolean isUser = word.regionMatches(true, 0, USER_TYPE, 0, USER_TYPE.length());
        var name = isUser ? word.substring(USER_TYPE.length()) : word;
        if (name.isEmpty() || !name.strip().equals(name)) {
            throw new IllegalArgumentException("USER cannot be empty, or begin or end with a blank.");
        }
        return !isUser && PRINCIPAL.matcher(word).matches() ? word : USER_TYPE + name;
    }

    /** Reads an operation that resources of this type have, or "all". */
    public static AclOperation operation(String word, AclResourceType type) {
        var known = type.operations().stream().map(AclWords::word).toList();
        return AclOperation.named(word)
                .filter(named -> named == AclOperation.ALL || type.operations().contains(named))
                .orElseThrow(() -> new IllegalArgumentException("A " + word(type) + " has no operation " + word
                        + ". It has " + String.join(", ", known) + "."));
    }

    /** Reads "cluster" or TYPE:NAME. A star at the end makes the rest of the name a prefix. */
    public static ResourcePattern resource(String word) {
        String[] parts = word.split(":", 2);
        var type = type(parts[0]);
        var name = parts.length > 1 ? parts[1] : "";
        if (type == AclResourceType.CLUSTER) {
            if (!List.of("", ResourcePattern.CLUSTER.name()).contains(name)) {
                throw new IllegalArgumentException("The cluster has no name. Write only \"cluster\".");
            }
            return ResourcePattern.CLUSTER;
        }
        if (name.isEmpty()) {
            throw new IllegalArgumentException(
                    "Write " + word(type) + ":NAME, or '" + word(type) + ":*' for all of them.");
        }
        if (name.endsWith(ESCAPED_STAR)) {
            return new ResourcePattern(type, name.substring(0, name.length() - 2) + "*", PatternType.LITERAL);
        }
        var resource = name.length() > 1 && name.endsWith("*")
                ? new ResourcePattern(type, name.substring(0, name.length() - 1), PatternType.PREFIXED)
                : new ResourcePattern(type, name, PatternType.LITERAL);
        if (type == AclResourceType.TOPIC && !name.matches("[-\\w.]*\\*?")) {
            // An ACL that denies such a name would look right and protect nothing.
            throw new IllegalArgumentException("No topic can have the name " + name
                    + ". A star counts only at the end, and each topic needs a word of its own.");
        }
        return resource;
    }

    private static AclResourceType type(String word) {
        var types = Stream.of(AclResourceType.values())
                .filter(type -> !type.operations().isEmpty())
                .toList();
        var words = types.stream().map(AclWords::word).toList();
        int index = words.indexOf(word.toLowerCase(Locale.ROOT).replace('_', '-'));
        if (index < 0) {
            throw new IllegalArgumentException("A RESOURCE such as topic:orders begins with one of "
                    + String.join(", ", words) + ", not with " + word + "." + Spelling.suggestion(word, words));
        }
        return types.get(index);
    }

    /** Reads an IP address. Names are refused, because a broker compares only addresses. */
    public static InetAddress address(String word) {
        try {
            // In brackets, the JDK accepts only an address, and asks no name server.
            return InetAddress.getByName(
                    IPV4.matcher(word).matches() || word.startsWith("[") ? word : "[" + word + "]");
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("A host must be an IP address, not " + word + ".", e);
        }
    }

    /** Reads "*", an address or a network, and spells it as a broker compares it. */
    private static String host(String word) {
        int slash = word.indexOf('/');
        return word.equals(AclBinding.WILDCARD)
                ? word
                : slash < 0
                        ? address(word).getHostAddress()
                        : address(word.substring(0, slash)).getHostAddress() + word.substring(slash);
    }

    public static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public static String word(ResourcePattern resource) {
        var name = resource.name();
        if (resource.equals(ResourcePattern.CLUSTER)) {
            return word(resource.type());
        }
        if (resource.patternType() == PatternType.PREFIXED) {
            name += "*";
        } else if (name.length() > 1 && name.endsWith("*")) {
            name = name.substring(0, name.length() - 1) + ESCAPED_STAR;
        }
        return word(resource.type()) + ":" + name;
    }

    /** The ACL on one line, such as "allow User:alice read topic:orders". */
    public static String line(AclBinding acl) {
        return TerminalEscapes.name(word(acl.permission()) + " " + acl.principal() + " " + word(acl.operation()) + " "
                + word(acl.resource()) + (acl.host().equals(AclBinding.WILDCARD) ? "" : " from " + acl.host()));
    }
}
