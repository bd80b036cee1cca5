package io.barnabas.metadata.controller.limits;

import java.util.function.Predicate;

import io.barnabas.metadata.controller.decision.PolicyAnswers;

/**
 * The topics and groups to which the permissions of a client are confined. The metadata does not say who has created something,
 * so everything that a client may change counts as its own. The predicates run on the controller's thread.
 *
 * @param topics null if the client has the permission on all topics
 * @param groups null if the client has the permission on all groups
 * @param holdings the same object for all requests of a user, which saves counting
 */
public record RequesterScope(
        Predicate<String> topics, Predicate<String> groups, UserHoldings holdings, PolicyAnswers policy) {
    public static final RequesterScope EVERYTHING = new RequesterScope(null, null, null);

    public RequesterScope(Predicate<String> topics, Predicate<String> groups, UserHoldings holdings) {
        this(topics, groups, holdings, PolicyAnswers.NO_POLICY);
    }

    public RequesterScope under(PolicyAnswers answers) {
        return new RequesterScope(topics, groups, holdings, answers);
    }

    /** What the controller remembers about one user. */
    public static final class UserHoldings {
        final OwnedAmount partitions = new OwnedAmount();
        final OwnedAmount topicConfigs = new OwnedAmount();
        final OwnedAmount groupConfigs = new OwnedAmount();
    }
}
