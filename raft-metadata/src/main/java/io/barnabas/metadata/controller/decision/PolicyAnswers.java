package io.barnabas.metadata.controller.decision;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

import io.barnabas.protocol.ErrorCode;

/**
 * What the policies have said about one request. A policy may block, so a decider only looks its answers up. If one is
 * missing, the decision changes nothing, and the handler repeats it after it has asked. One thread at a time.
 */
public final class PolicyAnswers {
    public static final PolicyAnswers NO_POLICY = new PolicyAnswers(question -> false);

    private static final Refusal UNANSWERED =
            new Refusal(ErrorCode.REQUEST_TIMED_OUT, "The policy has not judged this change.");

    private final Predicate<PolicyQuestion> hasPolicy;
    private final Map<PolicyQuestion, Optional<Refusal>> answers = new HashMap<>();
    private final Set<PolicyQuestion> open = new LinkedHashSet<>();

    public PolicyAnswers(Predicate<PolicyQuestion> hasPolicy) {
        this.hasPolicy = hasPolicy;
    }

    /** Null if the change is accepted. */
    public Refusal refusal(PolicyQuestion question) {
        if (!hasPolicy.test(question)) {
            return null;
        }
        if (!answers.containsKey(question)) {
            open.add(question);
            return UNANSWERED;
        }
        return answers.get(question).orElse(null);
    }

    /** Drops the records of a decision that lacks an answer. Its response must not reach the client then. */
    public <R> Decision<R> ifComplete(Decision<R> decision) {
        return open.isEmpty() ? decision : Decision.nothing(decision.response());
    }

    public List<PolicyQuestion> open() {
        return List.copyOf(open);
    }

    public void answer(PolicyQuestion question, Optional<Refusal> refusal) {
        open.remove(question);
        answers.put(question, refusal);
    }
}
