package io.barnabas.protocol.schema;

/** What the controller, brokers and commands all know about the topic in which schema registries keep their state. */
public final class SchemaTopic {
    public static final String NAME = "_schemas";
    /** How many ids the registry skips when clients may know some that the topic lacks. */
    public static final int IDS_PER_GAP = 10_000;
    /** How many gaps it leaves after the records of another cluster, whose registry may have left gaps since. */
    public static final int GAPS_AFTER_MOVE = 10;
    /** A reservation holds for all contexts, so an imported id above this one must not use up the ids of the others. */
    public static final int MAX_RESERVED_ID = 100_000_000;

    private SchemaTopic() {}
}
