package io.barnabas.broker.client.acl;

import java.util.ArrayList;
import java.util.List;

/** The ACLs with the same resource type, operation and permission, by principal, host and name. Immutable. */
final class Grants {
    static final Grants NONE = new Grants(Trie.empty());

    private static final String EVERYBODY = "User:*";

    private final Trie<Trie<Names>> byPrincipal;
    private final Trie<Names> ofEverybody;

    private Grants(Trie<Trie<Names>> byPrincipal) {
        this.byPrincipal = byPrincipal;
        ofEverybody = byPrincipal.get(EVERYBODY);
    }

    /**
     * Returns these grants with one ACL more or less.
     *
     * @param step 1 or -1
     */
    Grants counting(Rule rule, int step) {
        return new Grants(byPrincipal.update(rule.principal(), byHost -> counting(byHost, rule, step)));
    }

    private static Trie<Names> counting(Trie<Names> byHost, Rule rule, int step) {
        var hosts = (byHost == null ? Trie.<Names>empty() : byHost).update(Host.keyOfRule(rule.host()), known -> {
            var names = (known == null ? Names.NONE : known).counting(rule, step);
            return names.isEmpty() ? null : names;
        });
        return hosts.isEmpty() ? null : hosts;
    }

    /** An ACL that applies to a client and a resource; null if there is none. */
    Rule match(String principal, Host host, String name) {
        var own = match(byPrincipal.get(principal), host, name);
        return own == null ? match(ofEverybody, host, name) : own;
    }

    private static Rule match(Trie<Names> byHost, Host host, String name) {
        for (var node = byHost; node != null; node = node.towards(host.key())) {
            var rule = node.value() == null ? null : node.value().match(name);
            if (rule != null) {
                return rule;
            }
        }
        return null;
    }

    /** All ACLs that apply to a client. */
    List<Names> of(String principal, Host host) {
        var found = new ArrayList<Names>();
        collect(byPrincipal.get(principal), host, found);
        collect(ofEverybody, host, found);
        return found;
    }

    private static void collect(Trie<Names> byHost, Host host, List<Names> found) {
        for (var node = byHost; node != null; node = node.towards(host.key())) {
            if (node.value() != null) {
                found.add(node.value());
            }
        }
    }
}
