package io.barnabas.broker.tool.command;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.access.AclWords;
import io.barnabas.broker.client.connection.Addresses;
import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.security.ClientSecurity;
import io.barnabas.broker.tool.assess.StartLine;
import io.barnabas.broker.tool.mirror.AccessStatements;
import io.barnabas.broker.tool.mirror.CommandOutput;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.RiskAcceptance;
import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.broker.tool.mirror.copy.CopyTiering;
import io.barnabas.broker.tool.security.ClientFile;
import io.barnabas.broker.tool.security.LoginFiles;
import io.barnabas.broker.tool.terminal.EscapingStream;
import io.barnabas.broker.tool.terminal.Interruption;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclRules;
import joptsimple.OptionParser;

/** The options that the commands of a migration share, and their connections to both clusters. */
final class MirrorCall implements AutoCloseable {
    /** The exit code of a command that has worked, and whose answer is no. */
    static final int NO = 2;

    private static final String TIER = "tier";
    private static final String FROM = "from";
    private static final String FROM_CONFIG = "from-config";
    private static final String FROM_CONFIG_VARIABLE = "BARNABAS_FROM_CONFIG";
    private static final String ACCEPT = "accept";
    private static final String ALLOW_EVERYONE = "allow-everyone";
    private static final String SUPER_USERS = "source-super-users";
    private static final String BROKER_USERS = "source-broker-users";
    private static final String YES = "yes";
    private static final String TOPICS = "topics";
    private static final int MOST_PRINCIPAL_CHARS = 4_000;
    private static final int DEFAULT_PORT = 9092;
    private static final int RETRY_MS = 10_000;
    private static final String CUT_SHORT = "Interrupted in the middle of a step. If the command changes something,"
            + " \"barnabas mirror status\" shows how far it has come, and you can run it again.";

    private final Call call;
    private final Interruption interruption;
    private final ClientClock clock;
    private final MirrorOutput output;
    private final List<Client> sources = new ArrayList<>();
    private ClientFile sourceFile;
    private ClientSecurity sourceSecurity;
    private MirrorClusters migration;
    private boolean needsReader;

    private MirrorCall(Call call) {
        this.call = call;
        // A step that fails must still be able to lift its write block, and a watch outlasts a wrong address.
        call.clusterCheck().neverStop();
        clock = call.platform().clock(this::shouldEnd);
        interruption = call.endInOrder(CUT_SHORT);
        output = new MirrorOutput(call.streams(), call.wantsJson());
    }

    /** Connects to nothing yet. */
    static MirrorCall open(Call call) {
        return new MirrorCall(call);
    }

    /** Declares {@code --from-config} and {@code --json}. */
    static void declare(OptionParser parser) {
        parser.accepts(
                        FROM_CONFIG,
                        "a Kafka client file for TLS and SASL at the source; $" + FROM_CONFIG_VARIABLE
                                + " if not given")
                .withRequiredArg()
                .describedAs("FILE");
        Call.json(parser);
    }

    static void declareFrom(OptionParser parser) {
        parser.accepts(FROM, "brokers of the source; those of its client file if not given")
                .withRequiredArg()
                .describedAs("HOST:PORT");
    }

    static void declareAccept(OptionParser parser) {
        parser.accepts(
                        ACCEPT,
                        "goes on despite a risk that the command has named; RISK:user:NAME, RISK:topic:NAME or RISK:group:NAME limits it to one; can be repeated")
                .withRequiredArg()
                .describedAs("RISK");
    }

    /** For the commands that compare permissions. */
    static void declareStatements(OptionParser parser) {
        parser.accepts(ALLOW_EVERYONE, "the source's allow.everyone.if.no.acl.found, if the command asks for it")
                .withRequiredArg()
                .describedAs("true|false");
        parser.accepts(SUPER_USERS, "the source's super users that must keep their permissions, as in 'User:a;User:b'")
                .withRequiredArg()
                .describedAs("LIST");
        parser.accepts(BROKER_USERS, "the users that only the source's brokers log in as; they need not move")
                .withRequiredArg()
                .describedAs("LIST");
    }

    static void declareYes(OptionParser parser) {
        parser.accepts(YES, "does it; without this, the command only shows what it would do");
    }

    static void declareTopics(OptionParser parser) {
        parser.accepts(TOPICS, "only topics whose whole name matches; a comma means \"or\"")
                .withRequiredArg()
                .describedAs("REGEX");
    }

    /** For a command that only prints, and would run for ever in front of "head". */
    void endWhenNobodyReads() {
        needsReader = true;
    }

    private boolean shouldEnd() {
        return interruption.requested()
                || (needsReader && EscapingStream.unwrap(call.out()).checkError());
    }

    boolean isConfirmed() {
        return call.has(YES);
    }

    boolean namesTopics() {
        return call.has(TOPICS);
    }

    TopicChoice topics() {
        // A variable that a script has forgotten to set must not move all topics.
        if (call.values(TOPICS).stream().anyMatch(String::isBlank)) {
            throw new IllegalArgumentException("--topics is empty. Leave it out for all topics.");
        }
        return TopicChoice.of(String.join(",", call.values(TOPICS)));
    }

    /** The servers of {@code --from}, or else those of the source's client file, each with its port. */
    Optional<String> from() {
        return call.value(FROM)
                .or(() -> sourceFile().servers())
                .map(text -> Addresses.parse(text, DEFAULT_PORT).stream()
                        .map(HostPort::toString)
                        .collect(Collectors.joining(",")));
    }

    /** Whether the source's client file asks for TLS or a login. */
    boolean isSourceSecured() {
        return !sourceFile().protocol().equals(ClientFile.NONE.protocol());
    }

    ClientClock clock() {
        return clock;
    }

    CommandOutput output() {
        return output;
    }

    AccessStatements statements() {
        return new AccessStatements(
                call.value(ALLOW_EVERYONE).map(MirrorCall::truth),
                principals(SUPER_USERS),
                principals(BROKER_USERS),
                false);
    }

    private Optional<Set<String>> principals(String option) {
        var users = String.join(";", call.values(option));
        if (users.length() > MOST_PRINCIPAL_CHARS) {
            throw new IllegalArgumentException(
                    "--" + option + " takes at most " + MOST_PRINCIPAL_CHARS + " characters.");
        }
        var principals =
                AclRules.superUsers(users).stream().map(AclWords::principal).collect(Collectors.toSet());
        return call.has(option) ? Optional.of(principals) : Optional.empty();
    }

    /** A {@code mirror start} with those options of this command that it shares. */
    StartLine startLine() {
        var line = new StartLine();
        for (var option : List.of(FROM, FROM_CONFIG, TOPICS, TIER, ALLOW_EVERYONE, SUPER_USERS, BROKER_USERS)) {
            call.values(option).forEach(value -> line.add(option, value));
        }
        return line;
    }

    private static boolean truth(String word) {
        if (!List.of("true", "false").contains(word)) {
            throw new IllegalArgumentException("--" + ALLOW_EVERYONE + " needs true or false, not " + word + ".");
        }
        return Boolean.parseBoolean(word);
    }

    MirrorClusters migration() {
        if (migration == null) {
            var risks = call.values(ACCEPT).stream()
                    .flatMap(value -> RiskAcceptance.parse(value).stream())
                    .toList();
            migration = new MirrorClusters(call.client().useClock(clock), this::recordedSource, output)
                    .accepting(risks)
                    .stating(statements());
        }
        return migration;
    }

    /** Whoever may start a mirror chooses its addresses, so the user says to which of them a login may go. */
    private Client recordedSource(String servers) {
        if (!isSourceSecured() || from().isEmpty()) {
            return source(servers);
        }
        var named = List.of(from().get().toLowerCase(Locale.ROOT).split(","));
        var allowed = Addresses.parse(servers, DEFAULT_PORT).stream()
                .map(HostPort::toString)
                .filter(address -> named.contains(address.toLowerCase(Locale.ROOT)))
                .toList();
        if (allowed.isEmpty()) {
            throw new ApiException(
                    ErrorCode.INVALID_CONFIG,
                    "The source of the mirror is at " + servers + ", but bootstrap.servers of its client file has"
                            + " none of these addresses. If the file is meant for this source, add them there.");
        }
        return source(String.join(",", allowed));
    }

    /** Connects to a source. This needs no Barnabas cluster. */
    Client source(String servers) {
        var bootstrap = Addresses.parse(servers, DEFAULT_PORT);
        if (migration != null && migration.isSourceSecured() && !isSourceSecured() && !call.has(FROM)) {
            throw new ApiException(
                    ErrorCode.INVALID_CONFIG,
                    "The source needs TLS or authentication. Name its client file with --" + FROM_CONFIG + " or $"
                            + FROM_CONFIG_VARIABLE + ".");
        }
        if (sourceSecurity == null) {
            sourceSecurity = sourceFile().security(call.streams().err()::println);
        }
        var clientId = sourceFile().get("client.id").orElse("barnabas");
        var client = call.platform().connect(bootstrap, clientId, Client.Limits.patient(0, RETRY_MS), sourceSecurity);
        if (migration == null || call.has(FROM)) {
            client.compareBootstrap();
        }
        client.onLongWait(notice -> call.streams().err().println(ofSource(notice)));
        sources.add(client);
        sourceSecurity
                .mechanism()
                .flatMap(sasl -> LoginFiles.userOf(sourceFile()))
                .ifPresent(client::user);
        client.rewordFailures(MirrorCall::ofSource);
        return client.useClock(clock);
    }

    /** The client's advice names the option for the cluster of {@code --server}. */
    private static String ofSource(String sentence) {
        return "At the source: "
                + sentence.replace("--command-config", "--" + FROM_CONFIG)
                        .replace(ClientFile.VARIABLE, FROM_CONFIG_VARIABLE);
    }

    private ClientFile sourceFile() {
        if (sourceFile == null) {
            var name = call.value(FROM_CONFIG).or(() -> Optional.ofNullable(System.getenv(FROM_CONFIG_VARIABLE))
                    .filter(file -> !file.isEmpty()));
            try {
                sourceFile = name.isPresent() ? ClientFile.read(name.get()) : ClientFile.NONE;
            } catch (IOException e) {
                throw new ApiException(ErrorCode.INVALID_CONFIG, e.getMessage());
            }
        }
        return sourceFile;
    }

    @Override
    public void close() {
        output.close();
        sources.forEach(Client::close);
        if (sourceSecurity != null) {
            sourceSecurity.close();
        }
    }

    static void declareTier(OptionParser parser, String byDefault) {
        parser.accepts(
                        TIER,
                        "which new copies are tiered: none, all, or source for those that are tiered there; if not given, "
                                + byDefault)
                .withRequiredArg()
                .describedAs("WHICH");
    }

    static Optional<CopyTiering> tiering(Call call) {
        return call.value(TIER).map(word -> CopyTiering.named(word)
                .orElseThrow(() ->
                        new IllegalArgumentException("--" + TIER + " must be none, source or all, not " + word + ".")));
    }
}
