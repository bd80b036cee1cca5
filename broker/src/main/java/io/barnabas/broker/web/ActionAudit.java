package io.barnabas.broker.web;

import java.util.LinkedHashMap;
import java.util.Map;

import io.barnabas.broker.audit.AuditActor;
import io.barnabas.broker.audit.AuditOutcome;
import io.barnabas.broker.audit.AuditOutcome.AuditResult;
import io.barnabas.broker.audit.AuditTrail;
import io.barnabas.broker.audit.AuditedChange;
import io.barnabas.broker.client.access.AclWords;
import io.barnabas.broker.client.http.HttpStatus;
import io.barnabas.broker.config.AdminListener;
import io.barnabas.broker.http.HttpCall;
import io.barnabas.broker.http.HttpReply;

/**
 * Writes the audit line of one request for an action that does not succeed. Brokers see only the changes that are sent
 * to them, and an action may end before that.
 */
final class ActionAudit {
    private final AuditTrail trail;
    private final HttpCall call;
    private final Map<String, Object> fields = new LinkedHashMap<>();
    /** Null until the visitor has been admitted. */
    private String user;

    ActionAudit(AuditTrail trail, HttpCall call) {
        this.trail = trail;
        this.call = call;
    }

    void noteVisitor(String name) {
        user = AclWords.USER_TYPE + name;
    }

    void noteForm(Parameters form) {
        PageActions.LOGGED.forEach(key -> form.filled(key).ifPresent(value -> fields.put(key, value)));
        // A mistyped key may have a password as its value.
        fields.remove("configs");
    }

    /** Returns the same reply. A preview only reads, so it gets no line. */
    HttpReply endedWith(HttpReply reply) {
        if (reply.status() == HttpStatus.OK || PageActions.isPreview(call)) {
            return reply;
        }
        boolean isDoubtful = user != null && reply.status() >= HttpStatus.INTERNAL_ERROR;
        var outcome = new AuditOutcome(isDoubtful ? AuditResult.UNKNOWN : AuditResult.REFUSED, null);
        var values = new LinkedHashMap<String, Object>();
        values.put("status", reply.status());
        values.putAll(fields);
        var actor = new AuditActor(user, call.from().getAddress(), AdminListener.NAME, "");
        var change = new AuditedChange("WebUiAction", "action", PageActions.nameOf(call), outcome, () -> values, false);
        if (user == null) {
            trail.refusedWithoutLogin(actor, change);
        } else {
            trail.changed(actor, change);
        }
        return reply;
    }
}
