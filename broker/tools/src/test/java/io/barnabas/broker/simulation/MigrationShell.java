package io.barnabas.broker.simulation;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ClientPlatform;
import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.security.ClientSecurity;
import io.barnabas.broker.simulation.machines.CommandProcess;
import io.barnabas.broker.simulation.machines.SimulatedClusterChannel;
import io.barnabas.broker.tool.command.Commands;
import io.barnabas.broker.tool.terminal.Streams;
import io.barnabas.harness.migration.ClusterRole;
import io.barnabas.harness.migration.CommandAnswer;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Runs real command lines against two simulated clusters. */
final class MigrationShell {
    static final int KILLED = 137;
    private static final String OWN_HOST = "administered";

    /** Stands for the path in the history, which must be the same in each run. */
    private static final String PASSWORDS = "passwords.txt";

    private final MigrationWorld world;
    private final String sourceUser;
    private final Consumer<String> reader;
    private final MigratingUsers users;
    private final Path passwordFile;

    /** @param reader gets each line as soon as it is printed */
    MigrationShell(
            MigrationWorld world, String sourceUser, Consumer<String> reader, MigratingUsers users, Path passwordFile) {
        this.world = world;
        this.sourceUser = sourceUser;
        this.reader = reader;
        this.users = users;
        this.passwordFile = passwordFile;
    }

    /** Writes the source's current passwords to the file. Empty if it has no users. */
    String passwordOption() {
        try {
            Files.writeString(passwordFile, users.passwordFile());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return users.passwordFile().isEmpty() ? "" : " --passwords " + PASSWORDS;
    }

    String sourceServers() {
        return world.source().machines().stream()
                .map(machine -> "broker" + machine.nodeId() + ":9092")
                .collect(Collectors.joining(","));
    }

    /**
     * Runs a line as the administrator of a cluster.
     *
     * @param fate may plan an accident
     */
    CommandAnswer run(ClusterRole at, String line, Consumer<CommandProcess> fate) {
        world.events().log("$ " + line + " (at " + world.site(at) + ")");
        var printed = new WatchedOutput();
        var out = new PrintStream(printed, true, UTF_8);
        var process = new CommandProcess(world.time(), out::println);
        fate.accept(process);
        int code;
        try {
            code = Commands.run(
                    Stream.of((line + " --server " + OWN_HOST).split(" ", -1))
                            .map(word -> word.equals(PASSWORDS) ? passwordFile.toString() : word.replace("'", ""))
                            .toList(),
                    new Streams(InputStream.nullInputStream(), out, out, false),
                    new TwoSitePlatform(process, world.site(at)));
        } catch (CommandProcess.Killed e) {
            world.arisen().add(MigrationSituation.COMMAND_KILLED);
            code = KILLED;
        }
        world.events().log("> exit code " + code);
        return new CommandAnswer(code, printed.toString(UTF_8));
    }

    private final class WatchedOutput extends ByteArrayOutputStream {
        private int seen;

        @Override
        public void flush() {
            if (count > seen && buf[count - 1] == '\n') {
                new String(buf, seen, count - seen, UTF_8).lines().forEach(line -> {
                    world.events().log("> " + line.replace(passwordFile.toString(), PASSWORDS));
                    reader.accept(line);
                });
                seen = count;
            }
        }
    }

    private final class TwoSitePlatform extends ClientPlatform {
        private final CommandProcess process;
        private final Site administered;

        private TwoSitePlatform(CommandProcess process, Site administered) {
            this.process = process;
            this.administered = administered;
        }

        @Override
        public Client connect(
                List<HostPort> bootstrap, String clientId, Client.Limits limits, ClientSecurity security) {
            boolean isSource = !bootstrap.get(0).host().equals(OWN_HOST);
            var user = isSource ? sourceUser : RandomAccessRules.ADMIN;
            var site = (isSource ? world.source() : administered).as(user);
            var client = new Client(new SimulatedClusterChannel(world.time(), process, () -> site), process, limits);
            client.user(user);
            return client;
        }

        @Override
        public ClientClock clock(BooleanSupplier interrupted) {
            return process;
        }

        @Override
        public <T> CompletableFuture<T> meanwhile(Supplier<T> question) {
            return CompletableFuture.completedFuture(question.get());
        }
    }
}
