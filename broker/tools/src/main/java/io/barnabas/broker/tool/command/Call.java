package io.barnabas.broker.tool.command;

import java.io.IOException;
import java.io.PrintStream;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.barnabas.broker.client.Addresses;
import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ClientPlatform;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.client.security.ClientSecurity;
import io.barnabas.broker.text.Json;
import io.barnabas.broker.text.Table;
import io.barnabas.broker.tool.security.ClientFile;
import io.barnabas.broker.tool.security.MissingRight;
import io.barnabas.broker.tool.terminal.Interruption;
import io.barnabas.broker.tool.terminal.Streams;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import joptsimple.OptionParser;
import joptsimple.OptionSet;

/** The arguments of a {@link Command}, and the client that it uses. */
final class Call implements AutoCloseable {
    static final String HELP = "help";
    static final String SERVER = "server";
    /** Users of Kafka's scripts type this name out of habit. */
    private static final String KAFKAS_NAME_FOR_SERVER = "bootstrap-server";

    private static final String JSON = "json";
    private static final String COMMAND_CONFIG = "command-config";
    private static final String SERVER_VARIABLE = "BARNABAS_SERVER";
    private static final String DEFAULT_SERVER = "localhost:9092";
    private static final int DEFAULT_PORT = 9092;
    private static final int RETRY_MS = 10_000;

    private final String command;
    private final OptionSet options;
    private final List<String> words;
    private final Streams streams;
    private final ClientPlatform platform;
    private final Set<String> explained = new HashSet<>();
    private ClientFile clientFile;
    private ClientSecurity security = ClientSecurity.NONE;
    private Client client;
    private Topics topics;
    private Interruption interruption;
    private int exitCode;

    Call(String command, OptionSet options, List<String> words, Streams streams, ClientPlatform platform) {
        this.platform = platform;
        this.command = command;
        this.options = options;
        this.words = words;
        this.streams = streams;
    }

    /** Declares the options that every command has. */
    static void declare(OptionParser parser) {
        parser.acceptsAll(
                        List.of(SERVER, KAFKAS_NAME_FOR_SERVER),
                        "a broker of the cluster; if not given, $BARNABAS_SERVER, that of the client file, or "
                                + DEFAULT_SERVER)
                .withRequiredArg()
                .describedAs("HOST:PORT");
        parser.accepts(
                        COMMAND_CONFIG,
                        "a Kafka client file for TLS and SASL; $" + ClientFile.VARIABLE + " if not given")
                .withRequiredArg()
                .describedAs("FILE");
        parser.accepts(HELP, "shows this help");
    }

    /** Declares {@code --json}, for a command that prints a table. */
    static void json(OptionParser parser) {
        parser.accepts(JSON, "prints JSON");
    }

    /**
     * From now on, Ctrl-C waits until the command has printed its result or its error.
     *
     * @param advice what the user is told if that takes too long
     */
    Interruption endInOrder(String advice) {
        interruption = new Interruption(() -> streams.err().println("barnabas " + command + ": " + advice));
        return interruption;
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

    ClientPlatform platform() {
        return platform;
    }

    PrintStream out() {
        return streams.out();
    }

    private Optional<String> clientFileName() {
        return value(COMMAND_CONFIG).or(() -> Optional.ofNullable(System.getenv(ClientFile.VARIABLE))
                .filter(name -> !name.isEmpty()));
    }

    ClientFile clientFile() {
        if (clientFile == null) {
            var name = clientFileName();
            try {
                clientFile = name.isPresent() ? ClientFile.read(name.get()) : ClientFile.NONE;
            } catch (IOException e) {
                throw new ApiException(ErrorCode.INVALID_CONFIG, e.getMessage());
            }
        }
        return clientFile;
    }

    /** Whether the user has said anything about how to reach the cluster. */
    boolean namesCluster() {
        return has(SERVER)
                || System.getenv(SERVER_VARIABLE) != null
                || clientFileName().isPresent();
    }

    String servers() {
        return value(SERVER)
                .or(() -> Optional.ofNullable(System.getenv(SERVER_VARIABLE)))
                .or(() -> clientFile().servers())
                .orElse(DEFAULT_SERVER);
    }

    Client client() {
        if (client == null) {
            var bootstrap = Addresses.parse(servers(), DEFAULT_PORT);
            security = clientFile().security(streams.err()::println);
            // bin/barnabas sets this after it has waited for the build of a broker that starts next.
            int connectMs = Integer.getInteger("barnabas.connect.ms", 0);
            var clientId = clientFile().get("client.id").orElse("barnabas");
            client = platform.connect(bootstrap, clientId, Client.Limits.patient(connectMs, RETRY_MS), security);
            client.onLongWait(streams.err()::println);
        }
        return client;
    }

    /** If the error is a refusal, says on the standard error which right is missing, but only once. */
    void explain(ErrorCode error) {
        MissingRight.explain(error, List.of(command)).filter(explained::add).ifPresent(streams.err()::println);
    }

    /** Sets the exit code for an answer that is no error, but that a script must tell from the usual one. */
    void endWith(int code) {
        exitCode = code;
    }

    int exitCode() {
        return exitCode;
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
        security.close();
        if (interruption != null) {
            streams.out().flush();
            interruption.close();
        }
    }
}
