package io.barnabas.broker.tool.script;

import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;

import io.barnabas.broker.client.Addresses;
import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.tool.terminal.Streams;
import joptsimple.OptionParser;
import joptsimple.OptionSet;

/** The options of a script, and the client that it uses. */
final class ScriptCall implements AutoCloseable {
    private static final String SERVER = "bootstrap-server";
    private static final String CONFIG = "command-config";
    private static final int RETRY_MS = 60_000;

    private final String script;
    private final OptionSet options;
    private final Streams streams;
    private Client client;
    private Topics topics;

    ScriptCall(String script, OptionSet options, Streams streams) {
        this.script = script;
        this.options = options;
        this.streams = streams;
    }

    /** Declares the options for the connection to the cluster. */
    static void declareServer(OptionParser parser) {
        parser.accepts(SERVER, "the brokers to connect to").withRequiredArg().describedAs("HOST:PORT,...");
        parser.accepts(CONFIG, "a file with settings for the client")
                .withRequiredArg()
                .describedAs("FILE");
    }

    boolean has(String option) {
        return options.has(option);
    }

    /** The value of an option, or its default. */
    Optional<String> value(String option) {
        return Optional.ofNullable(options.valueOf(option)).map(String::valueOf);
    }

    List<String> values(String option) {
        return options.valuesOf(option).stream().map(String::valueOf).toList();
    }

    Optional<Integer> number(String option) {
        return value(option).map(text -> {
            try {
                return Integer.parseInt(text);
            } catch (NumberFormatException e) {
                throw new UsageException("Cannot parse argument '" + text + "' of option " + option);
            }
        });
    }

    PrintStream out() {
        return streams.out();
    }

    Streams streams() {
        return streams;
    }

    /** The command among the arguments, such as "describe". Kafka's scripts that have commands demand exactly one. */
    String command(String... commands) {
        var words = options.nonOptionArguments();
        if (words.size() != 1 || !List.of(commands).contains(words.get(0))) {
            throw new UsageException("One of these commands is needed: " + String.join(", ", commands));
        }
        return (String) words.get(0);
    }

    /** Requires these options. */
    void require(String... required) {
        for (var option : required) {
            if (!has(option)) {
                throw new UsageException("Missing required argument \"[" + option + "]\"");
            }
        }
    }

    /** Refuses an option together with certain others. */
    void exclude(String option, String... others) {
        for (var other : others) {
            if (has(option) && has(other)) {
                throw new UsageException("Option \"[" + option + "]\" can't be used with option \"[" + other + "]\"");
            }
        }
    }

    /** Refuses options that Kafka's script has and this one does not support. */
    void refuse(String... unsupported) {
        for (var option : unsupported) {
            if (has(option)) {
                throw unsupported("--" + option);
            }
        }
    }

    /**
     * Returns which of two names for the same option the user chose. Warns about the old one, as Kafka's script does.
     *
     * @param warning how the warning begins
     */
    String either(String option, String old, String warning) {
        if (has(option) && has(old)) {
            throw new UsageException("Options --" + option + " and --" + old + " cannot be specified together.");
        }
        if (!has(old)) {
            return option;
        }
        out().println(warning + old + " is deprecated and will be removed in a future version. Use --" + option
                + " instead.");
        return old;
    }

    /** The exception for something that Kafka's script can do and this one cannot. */
    UnsupportedOperationException unsupported(String what) {
        return new UnsupportedOperationException(
                script + ".sh of Barnabas does not support " + what + ". Use the script of Apache Kafka for that.");
    }

    /** Creates a client with the settings in the file of {@code --command-config}. */
    Client client() throws IOException {
        return client == null ? connect(ClientSettings.read(this, value(CONFIG), List.of())) : client;
    }

    /** Like Kafka's programs, waits a minute for a broker that is still starting. */
    Client connect(ClientSettings settings) {
        return connect(settings, RETRY_MS);
    }

    Client connect(ClientSettings settings, int connectMs) {
        if (client == null) {
            require(SERVER);
            try {
                client = new Client(
                        Addresses.parse(value(SERVER).orElseThrow(), 0),
                        settings.get("client.id").orElse(script),
                        connectMs,
                        RETRY_MS);
                client.onLongWait(streams.err()::println);
            } catch (IllegalArgumentException e) {
                throw new UsageException(e.getMessage());
            }
        }
        return client;
    }

    /** To be called after {@link #client}. */
    Topics topics() {
        if (topics == null) {
            topics = new Topics(client);
        }
        return topics;
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
        }
    }
}
