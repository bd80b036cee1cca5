package io.barnabas.broker.request;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** What a {@link DeferredAuthorizer} has decided for one request, and what is still open. Any thread. */
final class RequestDecisions {
    /** So many need no room, so that large requests cannot keep small ones out. */
    static final int UNCOUNTED = 100;

    private final DecisionRoom room;
    private final String principal;
    private final RequestDecisions outer;
    private final Map<AccessQuestion, Boolean> answers = new HashMap<>();

    /** The values say whether a question is audited. */
    private Map<AccessQuestion, Boolean> open = new LinkedHashMap<>();

    /** Whether a wide permission is open. If the client has it, the audit log must not get refusals of narrow ones. */
    private boolean awaitsWideRight;

    private boolean lacksRoom;
    private int counted;

    /** @param outer those of the request of which this is a step; null if there is none */
    RequestDecisions(DecisionRoom room, String principal, RequestDecisions outer) {
        this.room = room;
        this.principal = principal;
        this.outer = outer;
    }

    /** Null if it is not decided. */
    synchronized Boolean find(AccessQuestion question) {
        var answer = answers.get(question);
        return (answer != null || outer == null) ? answer : outer.find(question);
    }

    /** A question that is not decided is noted as open, and denied for now. */
    synchronized boolean allows(AccessQuestion question, boolean audited) {
        var answer = find(question);
        if (answer != null) {
            return answer;
        }
        boolean isWide = question.type() == ResourceType.CLUSTER || question.name() == null;
        if ((!awaitsWideRight || (isWide && !audited)) && (open.containsKey(question) || takeRoom())) {
            open.merge(question, audited, Boolean::logicalOr);
            awaitsWideRight |= isWide;
        }
        return false;
    }

    private boolean takeRoom() {
        if (!lacksRoom && answers.size() + open.size() >= UNCOUNTED) {
            lacksRoom = !room.tryTake(principal);
            counted += lacksRoom ? 0 : 1;
        }
        return !lacksRoom;
    }

    synchronized boolean hasOpen() {
        return lacksRoom || !open.isEmpty();
    }

    synchronized Map<AccessQuestion, Boolean> takeOpen() {
        if (lacksRoom) {
            throw new MissingDecision("the authorizer's decisions need more memory. Raise -Xmx in KAFKA_HEAP_OPTS");
        }
        var taken = open;
        open = new LinkedHashMap<>();
        awaitsWideRight = false;
        return taken;
    }

    synchronized void decide(Set<AccessQuestion> asked, Set<AccessQuestion> allowed) {
        asked.forEach(question -> answers.put(question, allowed.contains(question)));
    }

    /** The request has ended. */
    synchronized void release() {
        lacksRoom = true;
        answers.clear();
        if (counted > 0) {
            room.release(principal, counted);
        }
        counted = 0;
    }
}
