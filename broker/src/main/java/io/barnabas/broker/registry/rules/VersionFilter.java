package io.barnabas.broker.registry.rules;

import java.util.function.Predicate;

import io.barnabas.broker.registry.state.StoredVersion;

/** Whether a query shows live versions, soft-deleted ones, or both. */
public enum VersionFilter implements Predicate<StoredVersion> {
    LIVE,
    ALL,
    DELETED;

    @Override
    public boolean test(StoredVersion version) {
        return admits(version.deleted());
    }

    boolean admits(boolean isDeleted) {
        return this == ALL || isDeleted == (this == DELETED);
    }
}
