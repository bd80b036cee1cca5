package io.barnabas.broker.tool.script;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ClientPlatform;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.client.connection.Addresses;
import io.barnabas.broker.client.connection.ClusterCheck;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.security.ClientSecurity;
import io.barnabas.broker.tool.security.MissingRight;
import io.barnabas.broker.tool.terminal.Streams;
import io.barnabas.broker.tool.terminal.SubcommandParser;
import io.barnabas.protocol.ErrorCode;
import joptsimple.OptionParser;
import joptsimple.OptionSet;

/** The options of a script, and the client that it uses. */
final class ScriptCall implements AutoCloseable {
    private static final String SERVER = "bootstrap-server";
    private static final String CONTROLLER = "bootstrap-controller";
    private static final String CONFIG = "command-config";

    private final String script;
    private final OptionSet options;
    /** Null for a script without commands. */
    private final SubcommandParser.Parsed command;

    private final Streams streams;
    private final ClientPlatform platform;
    private final Set<String> explained = new HashSet<>();
    private final ClusterCheck clusterCheck = ClusterCheck.stopping();
    private ClientSecurity security = ClientSecurity.NONE;
    private Client client;
    private Topics topics;

    ScriptCall(String script, OptionSet options, Streams streams, ClientPlatform platform) {
        this(script, options, null, streams, platform);
    }

    ScriptCall(String script, SubcommandParser.Parsed command, Streams streams, ClientPlatform platform) {
        this(script, command.options(), command, streams, platform);
    }

    private ScriptCall(
            String script,
            OptionSet options,
            SubcommandParser.Parsed command,
            Streams streams,
            ClientPlatform platform) {
        this.command = command;
        this.script = script;
        this.options = options;
        this.streams = streams;
        this.platform = platform;
    }

    ClientPlatform platform() {
        return platform;
    }

    /** A client that stops at a connection to another cluster. The caller closes it. */
    Client open(List<HostPort> bootstrap, String clientId, Client.Limits limits, ClientSecurity ofClient) {
        return platform.connect(bootstrap, clientId, limits, ofClient)
                .useClusterCheck(clusterCheck)
                .compareBootstrap();
    }

    ClusterCheck clusterCheck() {
        return clusterCheck;
    }

    /** Declares the options for the connection to the cluster. */
    static void declareServer(OptionParser parser) {
        parser.accepts(SERVER, "the brokers to connect to").withRequiredArg().describedAs("HOST:PORT,...");
        parser.accepts(CONFIG, "a file with settings for the client")
                .withRequiredArg()
                .describedAs("FILE");
    }

    static void declareController(OptionParser parser) {
        parser.accepts(CONTROLLER, "the controllers to connect to instead of brokers")
                .withRequiredArg()
                .describedAs("HOST:PORT,...");
    }

    boolean hasControllers() {
        return has(CONTROLLER);
    }

    /** The options in the order of the command line, with repeats. */
    List<String> inOrder() {
        return options.specs().stream().map(spec -> spec.options().get(0)).toList();
    }

    boolean has(String option) {
        return options.has(option);
    }

    /** The value of an option, or its default. */
    Optional<String> value(String option) {
        return command != null
                ? command.last(option)
                : Optional.ofNullable(options.valueOf(option)).map(String::valueOf);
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

    /** The command of a script that has commands. */
    String command() {
        return command.command();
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

    /** Like Kafka's programs, waits for a broker that is still starting. */
    Client connect(ClientSettings settings) {
        if (client == null) {
            client = settings.adminClient(this, addresses(), script);
            client.onLongWait(streams.err()::println);
            if (hasControllers()) {
                client.useControllers();
            }
        }
        return client;
    }

    /** Health checks must hear at once that there is no broker. */
    Client connectForHealthCheck(ClientSettings settings) {
        return connect(settings).failAtOnce();
    }

    private List<HostPort> addresses() {
        exclude(SERVER, CONTROLLER);
        String option = hasControllers() ? CONTROLLER : SERVER;
        require(option);
        try {
            return Addresses.parse(value(option).orElseThrow(), 0);
        } catch (IllegalArgumentException e) {
            throw new UsageException(e.getMessage());
        }
    }

    /** Takes over the security of this call's client, and returns it. */
    ClientSecurity closesLater(ClientSecurity ofClient) {
        security = ofClient;
        return ofClient;
    }

    /** If the error is a refusal, says on the standard error which right is missing, but only once. */
    void explain(ErrorCode error) {
        List<String> tasks = new ArrayList<>();
        // A controller describes the cluster only to those who may alter it, and that is the first request.
        if (hasControllers()) {
            tasks.add(CONTROLLER);
        }
        inOrder().forEach(option -> tasks.add(script + " --" + option));
        tasks.add(command == null ? script : script + " " + command());
        MissingRight.explain(error, tasks).filter(explained::add).ifPresent(sentence -> {
            out().flush();
            streams.err().println(sentence);
        });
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
        security.close();
    }
}
