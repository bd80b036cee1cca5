package io.barnabas.broker.tool.script;

import java.io.IOException;

import joptsimple.OptionParser;

/** A program that behaves like one of Apache Kafka's scripts. */
interface Script {
    /** Declares all options that Kafka's script has, also those that {@link #run} refuses. */
    void declare(OptionParser parser);

    /**
     * Does the work.
     *
     * @return the exit code
     * @throws UsageException if the options do not fit together
     * @throws UnsupportedOperationException if an option is not supported
     * @throws io.barnabas.protocol.ApiException if the cluster refuses a request
     */
    int run(ScriptCall call) throws IOException;
}
