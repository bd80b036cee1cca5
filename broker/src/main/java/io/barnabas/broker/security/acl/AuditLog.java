package io.barnabas.broker.security.acl;

import java.util.concurrent.atomic.LongAdder;

import io.barnabas.broker.logging.Logging;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.request.ResourceType;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.text.TerminalEscapes;
import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.acl.AclDecision;
import io.barnabas.protocol.acl.AclDecision.WithoutAcl;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.pacing.LogRateLimit;
import io.barnabas.protocol.pacing.LogRateLimit.Rate;
import io.barnabas.storage.runtime.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs decisions in the format and at the levels of Kafka's audit log: refusals at INFO, and what was allowed at DEBUG.
 * Checks that only filter a list, or that try one of several rights, are logged at TRACE. Any thread.
 */
final class AuditLog {
    static final String NAME = "kafka.authorizer.logger";
    static final Rate OF_ONE_PRINCIPAL = new Rate(100, 1_000);
    static final Rate OF_ALL = new Rate(1_000, 500);

    private static final Logger LOG = LoggerFactory.getLogger(NAME);
    /** Longer than any topic name. */
    private static final int MAX_NAME_LENGTH = 255;

    private final LongAdder refusals;
    private final LogRateLimit budget;

    AuditLog(Telemetry telemetry, Clock clock) {
        refusals = telemetry.counter(
                "barnabas_authorization_refusals_total",
                "How often a client lacked a permission that its request needed");
        budget = new LogRateLimit(OF_ONE_PRINCIPAL, OF_ALL, clock::nanoTime);
        Logging.copyToFile(NAME, "kafka-authorizer.log");
    }

    void decided(
            RequestContext context,
            AclOperation operation,
            ResourceType type,
            String name,
            AclDecision decision,
            boolean audited) {
        if (!audited) {
            if (LOG.isTraceEnabled()) {
                LOG.trace(line(context, operation, type, name, decision));
            }
        } else if (decision.allows()) {
            if (LOG.isDebugEnabled()) {
                LOG.debug(line(context, operation, type, name, decision));
            }
        } else {
            refusals.increment();
            if (hasBudget(context)) {
                LOG.info(line(context, operation, type, name, decision));
            }
        }
    }

    /** A plugin writes its own audit log. */
    void refusedByPlugin() {
        refusals.increment();
    }

    void pluginFailed(RequestContext context, String failure) {
        refusals.increment();
        if (hasBudget(context)) {
            LOG.error(
                    "{} of {} is refused, because the authorizer has failed: {}",
                    context.api().title(),
                    printable(context.principal().text()),
                    printable(failure));
        }
    }

    /** Explains why a quorum does not form if its nodes are not super users. */
    void tooEarly(RequestContext context) {
        if (hasBudget(context)) {
            LOG.warn(
                    "Principal = {} from host = {} cannot send {} before this node has loaded the ACLs. If it is a"
                            + " controller, add it to super.users",
                    printable(context.principal().text()),
                    context.connection().host(),
                    context.api().title());
        }
    }

    private boolean hasBudget(RequestContext context) {
        var principal = context.principal().text();
        long leftOut = budget.take(principal);
        if (leftOut > 0) {
            LOG.info("{} refusals of {} were too many to be logged", leftOut, printable(principal));
        }
        return leftOut != LogRateLimit.USED_UP;
    }

    private static String line(
            RequestContext context, AclOperation operation, ResourceType type, String name, AclDecision decision) {
        return "Principal = " + printable(context.principal().text())
                + " is " + (decision.allows() ? "Allowed" : "Denied")
                + " operation = " + operation
                + " from host = " + context.connection().host()
                + " on resource = " + title(type) + ":LITERAL:" + printable(name)
                + " for request = " + context.api().title()
                + " with resourceRefCount = 1 based on rule " + reason(type, decision);
    }

    private static String title(ResourceType type) {
        return switch (type) {
            case TOPIC -> "Topic";
            case GROUP -> "Group";
            case CLUSTER -> "Cluster";
            case TRANSACTIONAL_ID -> "TransactionalId";
            case DELEGATION_TOKEN -> "DelegationToken";
            case USER -> "User";
        };
    }

    private static String reason(ResourceType type, AclDecision decision) {
        if (!(decision instanceof AclBinding rule)) {
            return switch ((WithoutAcl) decision) {
                case SUPER_USER -> "SuperUser";
                case DEFAULT_ALLOW -> "DefaultAllow";
                case DEFAULT_DENY -> "DefaultDeny";
            };
        }
        return "MatchingAcl(acl=StandardAcl[resourceType=" + type
                + ", resourceName=" + printable(rule.resourceName())
                + ", patternType=" + (rule.isPrefixed() ? "PREFIXED" : "LITERAL")
                + ", principal=" + printable(rule.principal())
                + ", host=" + printable(rule.host())
                + ", operation=" + rule.operation()
                + ", permissionType=" + (rule.allows() ? "ALLOW" : "DENY") + "])";
    }

    /** A client's text must neither forge lines nor make them long. */
    private static String printable(String text) {
        var escaped = TerminalEscapes.name(text.substring(0, Math.min(text.length(), MAX_NAME_LENGTH + 1)));
        return escaped.length() > MAX_NAME_LENGTH ? escaped.substring(0, MAX_NAME_LENGTH) + "..." : escaped;
    }
}
