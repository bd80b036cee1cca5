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
    private final Map<QuestionKey, Optional<Refusal>> answers = new HashMap<>();
    private final Set<QuestionKey> open = new LinkedHashSet<>();

    /** Comparable, so that names with equal hash codes do not hold up the controller. Few questions share a name. */
    private record QuestionKey(PolicyQuestion question) implements Comparable<QuestionKey> {
        @Override
        public int compareTo(QuestionKey other) {
            return question.name().compareTo(other.question.name());
        }
    }

    public PolicyAnswers(Predicate<PolicyQuestion> hasPolicy) {
        this.hasPolicy = hasPolicy;
    }

    /** Null if the change is accepted. */
    public Refusal refusal(PolicyQuestion question) {
        if (!hasPolicy.test(question)) {
            return null;
        }
        var key = new QuestionKey(question);
        if (!answers.containsKey(key)) {
            open.add(key);
            return UNANSWERED;
        }
        return answers.get(key).orElse(null);
    }

    /** Drops the records of a decision that lacks an answer. Its response must not reach the client then. */
    public <R> Decision<R> ifComplete(Decision<R> decision) {
        return open.isEmpty() ? decision : Decision.nothing(decision.response());
    }

    public List<PolicyQuestion> open() {
        return open.stream().map(QuestionKey::question).toList();
    }

    public void answer(PolicyQuestion question, Optional<Refusal> refusal) {
        var key = new QuestionKey(question);
        open.remove(key);
        answers.put(key, refusal);
    }
}
