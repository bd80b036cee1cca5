package io.barnabas.protocol.acl;

import java.util.function.Predicate;

/** ACLs of one resource type, by the names that they are for. Keeps one ACL for each name, and counts the others. */
final class AclsByName {
    static final String WILDCARD = "*";
    static final AclsByName NONE = new AclsByName(PrefixTrie.empty(), PrefixTrie.empty());

    private record Counted(AclBinding rule, int count) {}

    private final PrefixTrie<Counted> literal;
    private final PrefixTrie<Counted> prefixed;

    private AclsByName(PrefixTrie<Counted> literal, PrefixTrie<Counted> prefixed) {
        this.literal = literal;
        this.prefixed = prefixed;
    }

    /**
     * Returns these names with one ACL more or less.
     *
     * @param step 1 or -1
     */
    AclsByName counting(AclBinding rule, int step) {
        var changed = (rule.isPrefixed() ? prefixed : literal).update(rule.resourceName(), known -> {
            int count = (known == null ? 0 : known.count) + step;
            return count <= 0 ? null : new Counted(known == null ? rule : known.rule, count);
        });
        return rule.isPrefixed() ? new AclsByName(literal, changed) : new AclsByName(changed, prefixed);
    }

    boolean isEmpty() {
        return literal.isEmpty() && prefixed.isEmpty();
    }

    /** An ACL that applies to a resource, the most specific one first; null if there is none. */
    AclBinding match(String name) {
        var found = literal.get(name);
        var rule = found == null ? matchPrefix(name) : found.rule;
        return rule == null ? wildcard() : rule;
    }

    /** The prefixed ACL with the longest prefix of a name; null if there is none. */
    AclBinding matchPrefix(String name) {
        AclBinding longest = null;
        for (var node = prefixed; node != null; node = node.towards(name)) {
            longest = node.value() == null ? longest : node.value().rule;
        }
        return longest;
    }

    /** The ACL for all names; null if there is none. */
    AclBinding wildcard() {
        var found = literal.get(WILDCARD);
        return found == null ? null : found.rule;
    }

    boolean anyMatch(Predicate<AclBinding> test) {
        return literal.anyMatch(known -> test.test(known.rule)) || prefixed.anyMatch(known -> test.test(known.rule));
    }
}
