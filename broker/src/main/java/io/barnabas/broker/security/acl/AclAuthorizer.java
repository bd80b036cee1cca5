package io.barnabas.broker.security.acl;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.ConfigException;
import io.barnabas.broker.config.SecurityProtocol;
import io.barnabas.broker.request.AclsNotLoaded;
import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.request.ResourceType;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.acl.AclDecision;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.acl.AclRules;
import io.barnabas.protocol.message.ApiKey;

/** Decides by the ACLs in a node's metadata, and writes the audit log. Any thread may ask. */
final class AclAuthorizer implements Authorizer {
    private final AuditLog audit;
    /**
     * The listener on which the controllers talk to each other without a name, if everybody may act as a node until an
     * ACL forbids it; otherwise null. No quorum could form if this listener too were for super users only.
     */
    private final String ofAnonymousNodes;

    private volatile Snapshot current;
    private volatile boolean isLoaded;

    /** @throws ConfigException if {@code super.users} is malformed */
    AclAuthorizer(BrokerConfig config, AuditLog audit) {
        this.audit = audit;
        boolean allowsWithoutAcl = Boolean.parseBoolean(
                config.text("allow.everyone.if.no.acl.found").orElse("").trim());
        current = new Snapshot(AclRules.of(superUsers(config), allowsWithoutAcl), 0);
        ofAnonymousNodes = allowsWithoutAcl && config.isController() && !config.isSingleVoter()
                ? ifPlaintext(config, config.controllerListenerNames().get(0))
                : null;
    }

    private static Set<String> superUsers(BrokerConfig config) {
        var users = AclRules.superUsers(config.text("super.users").orElse(null));
        for (var user : users) {
            if (!user.contains(":")) {
                throw new ConfigException("super.users contains " + user + ", which has no type. Write User:" + user
                        + ", and separate principals by semicolons.");
            }
        }
        return users;
    }

    private static String ifPlaintext(BrokerConfig config, String listener) {
        return config.securityProtocol(listener) == SecurityProtocol.PLAINTEXT ? listener : null;
    }

    /** Clients see all of a change or nothing of it. Called by one thread at a time. */
    void apply(MetadataChange change) {
        if (change.acls().isEmpty()) {
            return;
        }
        var removed = new ArrayList<AclBinding>();
        var added = new ArrayList<AclBinding>();
        for (var id : change.acls()) {
            addTo(removed, change.before().acls().byId().get(id));
            addTo(added, change.after().acls().byId().get(id));
        }
        current = new Snapshot(current.rules.changed(removed, added), current.version + 1);
    }

    private static void addTo(List<AclBinding> rules, AclBinding acl) {
        if (acl != null) {
            rules.add(acl);
        }
    }

    void loaded() {
        isLoaded = true;
    }

    @Override
    public boolean allows(
            RequestContext context, AclOperation operation, ResourceType type, String name, boolean audited) {
        if (!canDecide(context, operation)) {
            if (audited) {
                audit.tooEarly(context);
                throw new AclsNotLoaded();
            }
            return false;
        }
        var decision = current.decide(context, operation, type, name);
        audit.decided(context, operation, type, name, decision, audited);
        return decision.allows();
    }

    @Override
    public boolean allowsAny(RequestContext context, AclOperation operation, ResourceType type) {
        return canDecide(context, operation) && current.allowsAny(context, operation, type);
    }

    /** The metadata on disk may lack an ACL that denies, or have one that was deleted while the node was down. */
    private boolean canDecide(RequestContext context, AclOperation operation) {
        if (isLoaded || current.rules.isSuperUser(context.principal().text())) {
            return true;
        }
        // The controllers of a new quorum find each other with DescribeCluster.
        boolean formsQuorum = operation == AclOperation.CLUSTER_ACTION || context.api() == ApiKey.DESCRIBE_CLUSTER;
        return formsQuorum && context.listenerName().equals(ofAnonymousNodes);
    }

    @Override
    public Authorizer snapshot() {
        return current;
    }

    /** @param version counts the changes of the rules */
    private record Snapshot(AclRules rules, long version) implements Authorizer {
        AclDecision decide(RequestContext context, AclOperation operation, ResourceType type, String name) {
            var principal = context.principal();
            var recent = context.connection().recentRights();
            var decision = recent.find(version, principal, operation, type, name);
            if (decision == null) {
                decision = rules.decide(
                        principal.text(), context.connection().host(), operation.code(), type.code(), name);
                recent.note(version, principal, operation, type, name, decision);
            }
            return decision;
        }

        @Override
        public boolean allows(
                RequestContext context, AclOperation operation, ResourceType type, String name, boolean audited) {
            return decide(context, operation, type, name).allows();
        }

        @Override
        public boolean allowsAny(RequestContext context, AclOperation operation, ResourceType type) {
            return rules.allowsAny(
                    context.principal().text(), context.connection().host(), operation.code(), type.code());
        }
    }
}
