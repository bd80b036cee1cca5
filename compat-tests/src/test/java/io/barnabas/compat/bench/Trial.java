package io.barnabas.compat.bench;

/** A measurement that runs on both warm brokers in turn like a {@link Load}, but adds its own figures. */
interface Trial {
    /** The beginning of the names of its figures. Also selects it on the command line. */
    String name();

    /** Prepares and warms up a broker once. This is not measured. */
    void prepare(Contender contender) throws Exception;

    /** Measures once. */
    void run(Contender contender, Figures figures) throws Exception;
}
