package io.barnabas.broker.tool.command;

import java.io.PrintStream;
import java.util.List;
import java.util.Optional;

import io.barnabas.broker.client.Addresses;
import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.text.Json;
import io.barnabas.broker.text.Table;
import io.barnabas.broker.tool.terminal.Streams;
import joptsimple.OptionParser;
import joptsimple.OptionSet;

/** The arguments of a {@link Command}, and the client that it uses. */
final class Call implements AutoCloseable {
    static final String HELP = "help";
    static final String SERVER = "server";
    /** Users of Kafka's scripts type this name out of habit. */
    private static final String KAFKAS_NAME_FOR_SERVER = "bootstrap-server";

    private static final String JSON = "json";
    private static final String DEFAULT_SERVER = "localhost:9092";
    private static final int DEFAULT_PORT = 9092;
    private static final int RETRY_MS = 10_000;

    private final OptionSet options;
    private final List<String> words;
    private final Streams streams;
    private Client client;
    private Topics topics;

    Call(OptionSet options, List<String> words, Streams streams) {
        this.options = options;
        this.words = words;
        this.streams = streams;
    }

    /** Declares the options that every command has. */
    static void declare(OptionParser parser) {
        parser.acceptsAll(
                        List.of(SERVER, KAFKAS_NAME_FOR_SERVER),
                        "a broker of the cluster; $BARNABAS_SERVER or " + DEFAULT_SERVER + " if not given")
                .withRequiredArg()
                .describedAs("HOST:PORT");
        parser.accepts(HELP, "shows this help");
    }

    /** Declares {@code --json}, for a command that prints a table. */
    static void json(OptionParser parser) {
        parser.accepts(JSON, "prints JSON");
    }

    /** The arguments after the name of the command, without the options. */
    List<String> words() {
        return words;
    }

    boolean has(String option) {
        return options.has(option);
    }

    boolean wantsJson() {
        return options.has(JSON);
    }

    Optional<String> value(String option) {
        return Optional.ofNullable((String) options.valueOf(option));
    }

    List<String> values(String option) {
        return options.valuesOf(option).stream().map(String::valueOf).toList();
    }

    /** The value of an option that takes a number. */
    Optional<Integer> number(String option) {
        return value(option).map(text -> {
            try {
                return Integer.parseInt(text);
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException("--" + option + " needs a whole number, not " + text + ".");
            }
        });
    }

    Streams streams() {
        return streams;
    }

    PrintStream out() {
        return streams.out();
    }

    Client client() {
        if (client == null) {
            String server = value(SERVER)
                    .or(() -> Optional.ofNullable(System.getenv("BARNABAS_SERVER")))
                    .orElse(DEFAULT_SERVER);
            // bin/barnabas sets this after it has waited for the build of a broker that starts next.
            int connectMs = Integer.getInteger("barnabas.connect.ms", 0);
            client = new Client(Addresses.parse(server, DEFAULT_PORT), "barnabas", connectMs, RETRY_MS);
            client.onLongWait(streams.err()::println);
        }
        return client;
    }

    Topics topics() {
        if (topics == null) {
            topics = new Topics(client());
        }
        return topics;
    }

    /** Prints a table, or JSON if the user asked for it: an array with one object a line. */
    void print(Table table) {
        if (!wantsJson()) {
            table.lines().forEach(out()::println);
            return;
        }
        var text = new StringBuilder("[");
        for (var row : table.maps()) {
            text.append(text.length() == 1 ? "\n" : ",\n");
            Json.write(row, text);
        }
        out().println(text.append(table.isEmpty() ? "]" : "\n]"));
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
        }
    }
}
