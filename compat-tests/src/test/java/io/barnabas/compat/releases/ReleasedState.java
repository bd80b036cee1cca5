package io.barnabas.compat.releases;

/**
 * Something that users have begun with a release, and go on with after the upgrade. It is checked only with commands and
 * clients, so a later version may store it in another way.
 */
interface ReleasedState extends AutoCloseable {
    void create(BuildCommands release) throws Exception;

    /** Checks that it is all there and in use. Can be repeated, whenever all nodes run. */
    void assertIntact(BuildCommands commands) throws Exception;

    /** Changes it, or brings it to its end. */
    void finish(BuildCommands today) throws Exception;

    @Override
    default void close() {}
}
