package io.barnabas.metadata.controller;

import java.util.function.Predicate;

/**
 * The topics and groups to which the permissions of a client are confined. The metadata does not say who has created something,
 * so everything that a client may change counts as its own. The predicates run on the controller's thread.
 *
 * @param topics null if the client has the permission on all topics
 * @param groups null if the client has the permission on all groups
 */
public record RequesterScope(Predicate<String> topics, Predicate<String> groups) {
    public static final RequesterScope EVERYTHING = new RequesterScope(null, null);
}
