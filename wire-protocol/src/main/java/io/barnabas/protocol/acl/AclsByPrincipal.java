package io.barnabas.protocol.acl;

import java.util.ArrayList;
import java.util.List;

/** The ACLs with the same resource type, operation and permission, by principal, host and name. Immutable. */
final class AclsByPrincipal {
    static final AclsByPrincipal NONE = new AclsByPrincipal(PrefixTrie.empty());

    private static final String EVERYBODY = "User:*";

    private final PrefixTrie<PrefixTrie<AclsByName>> byPrincipal;
    private final PrefixTrie<AclsByName> ofEverybody;

    private AclsByPrincipal(PrefixTrie<PrefixTrie<AclsByName>> byPrincipal) {
        this.byPrincipal = byPrincipal;
        ofEverybody = byPrincipal.get(EVERYBODY);
    }

    /**
     * Returns these grants with one ACL more or less.
     *
     * @param step 1 or -1
     */
    AclsByPrincipal counting(AclBinding rule, int step) {
        return new AclsByPrincipal(byPrincipal.update(rule.principal(), byHost -> counting(byHost, rule, step)));
    }

    private static PrefixTrie<AclsByName> counting(PrefixTrie<AclsByName> byHost, AclBinding rule, int step) {
        var hosts = (byHost == null ? PrefixTrie.<AclsByName>empty() : byHost)
                .update(ClientHost.keyOfRule(rule.host()), known -> {
                    var names = (known == null ? AclsByName.NONE : known).counting(rule, step);
                    return names.isEmpty() ? null : names;
                });
        return hosts.isEmpty() ? null : hosts;
    }

    /** An ACL that applies to a client and a resource; null if there is none. */
    AclBinding match(String principal, ClientHost host, String name) {
        var own = match(byPrincipal.get(principal), host, name);
        return own == null ? match(ofEverybody, host, name) : own;
    }

    private static AclBinding match(PrefixTrie<AclsByName> byHost, ClientHost host, String name) {
        for (var node = byHost; node != null; node = node.towards(host.key())) {
            var rule = node.value() == null ? null : node.value().match(name);
            if (rule != null) {
                return rule;
            }
        }
        return null;
    }

    /** All ACLs that apply to a client. */
    List<AclsByName> of(String principal, ClientHost host) {
        var found = new ArrayList<AclsByName>();
        collect(byPrincipal.get(principal), host, found);
        collect(ofEverybody, host, found);
        return found;
    }

    private static void collect(PrefixTrie<AclsByName> byHost, ClientHost host, List<AclsByName> found) {
        for (var node = byHost; node != null; node = node.towards(host.key())) {
            if (node.value() != null) {
                found.add(node.value());
            }
        }
    }
}
