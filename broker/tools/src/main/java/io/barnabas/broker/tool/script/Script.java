package io.barnabas.broker.tool.script;

import java.io.IOException;
import java.util.List;

import io.barnabas.broker.tool.terminal.SubcommandParser.Subcommand;
import joptsimple.OptionParser;

/** A program that behaves like one of Apache Kafka's scripts. */
interface Script {
    /** Declares the options that Kafka's script has; if it has commands, those that they share. */
    void declare(OptionParser parser);

    /** The commands, such as "describe", of a script that has some. */
    default List<Subcommand> commands() {
        return List.of();
    }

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
