package io.barnabas.broker.simulation;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.barnabas.broker.simulation.machines.CommandProcess;
import io.barnabas.broker.simulation.machines.SimulatedClusterChannel;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.broker.tool.mirror.MigrationRisk;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.RiskAcceptance;
import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.broker.tool.mirror.check.VerificationDepth;
import io.barnabas.broker.tool.mirror.check.VerifyCommand;
import io.barnabas.broker.tool.mirror.copy.CopyTiering;
import io.barnabas.broker.tool.mirror.copy.MirrorStartCommand;
import io.barnabas.broker.tool.mirror.copy.MirrorStatusCommand;
import io.barnabas.broker.tool.mirror.copy.RecopyCommand;
import io.barnabas.broker.tool.mirror.copy.ScramPasswordFile;
import io.barnabas.broker.tool.mirror.copy.StartOptions;
import io.barnabas.broker.tool.mirror.copy.SyncRuns;
import io.barnabas.broker.tool.mirror.move.CancelCommand;
import io.barnabas.broker.tool.mirror.move.CutOver;
import io.barnabas.broker.tool.mirror.move.CutOverOptions;
import io.barnabas.broker.tool.mirror.move.WriterExclusion;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.wire.ApiMessage;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** The person who runs the real commands of a migration, reads their output, and repeats them after a failure. */
final class Operator {
    private static final int ATTEMPTS = 10;
    private static final long TIMEOUT_MS = 20_000;
    private static final long MAX_PAUSE_MS = 1_000;

    private final SimulatedTime time;
    private final Site target;
    private final List<String> read = new ArrayList<>();
    private final Map<String, Runnable> reactions = new LinkedHashMap<>();
    private final ArrayDeque<Consumer<CommandProcess>> plans = new ArrayDeque<>();
    private final List<MigrationRisk> accepted = new ArrayList<>();
    private Site source;
    private boolean expectsFailures;

    Operator(SimulatedTime time, Site source, Site target) {
        this.time = time;
        this.target = target;
        findSourceIn(source);
    }

    /** From now on, the addresses of the source lead to this cluster, for commands and brokers. */
    void findSourceIn(Site site) {
        source = site;
        target.cluster.network().findSourceIn(site.cluster.network());
    }

    /** Until this is called, a command must succeed at once. */
    void expectFailures() {
        expectsFailures = true;
    }

    void accept(MigrationRisk risk) {
        accepted.add(risk);
    }

    void whenReading(String words, Runnable reaction) {
        reactions.put(words, reaction);
    }

    boolean hasRead(String words) {
        return read.stream().anyMatch(line -> line.contains(words));
    }

    /** Plans an accident for the next command that has none yet. See {@link CommandProcess#plan}. */
    void plan(Predicate<ApiMessage> when, Consumer<CommandProcess> accident) {
        plans.add(process -> process.plan(when, accident));
    }

    void start() {
        // The command takes the topics from one broker, which may not have heard of the newest yet.
        source.awaitMetadata();
        var servers = source.machines().stream()
                .map(machine -> "broker" + machine.nodeId() + ":9092")
                .collect(Collectors.joining(","));
        var options = target.store() == null ? StartOptions.of(servers) : tieringAll(StartOptions.of(servers));
        insist("start", migration -> new MirrorStartCommand(migration).run(options, true));
    }

    private static StartOptions tieringAll(StartOptions plain) {
        return new StartOptions(
                plain.servers(),
                plain.secured(),
                plain.topics(),
                plain.rate(),
                plain.replicas(),
                Optional.of(CopyTiering.ALL),
                plain.fromOffsets(),
                plain.passwords(),
                plain.withoutAcls());
    }

    void sync() {
        insist("sync", Operator::syncOnce);
    }

    static void syncOnce(MirrorClusters migration) {
        new SyncRuns(migration, ScramPasswordFile.NONE).once(TopicChoice.ALL);
    }

    void recopy(String topic) {
        insist("recopy", migration -> new RecopyCommand(migration).run(List.of(topic), true));
    }

    void cancel() {
        insist("cancel", migration -> new CancelCommand(migration).run(TopicChoice.ALL, true));
    }

    static Consumer<MirrorClusters> cutOver(WriterExclusion writers) {
        var options = new CutOverOptions(TopicChoice.ALL, writers, TIMEOUT_MS, true, Optional.of(true));
        return migration -> new CutOver(migration).run(options, true);
    }

    /** Whether {@code mirror status} ends with the exit code 0. */
    boolean findsAllWell() {
        return answer("status", migration -> new MirrorStatusCommand(migration).show(TopicChoice.ALL));
    }

    /** Whether {@code mirror verify --full} finds no difference. */
    boolean findsEqual() {
        return answer("verify", migration -> new VerifyCommand(migration).run(TopicChoice.ALL, VerificationDepth.FULL));
    }

    private boolean answer(String name, Predicate<MirrorClusters> command) {
        var answer = new AtomicBoolean();
        insist(name, migration -> answer.set(command.test(migration)));
        return answer.get();
    }

    /** Repeats a command until it succeeds. No fault of a machine may make it see a difference in the records. */
    void insist(String name, Consumer<MirrorClusters> command) {
        for (int i = 0; i < ATTEMPTS; i++) {
            var failure = attempt(name, command);
            if (failure.isEmpty()) {
                return;
            }
            boolean seesDifference = failure.get().matches(".*Partition \\S+ differs.*");
            assertTrue(expectsFailures && !seesDifference, () -> name + " fails: " + failure.get());
            time.passUpTo(MAX_PAUSE_MS << Math.min(i, 3));
        }
        throw new AssertionError(name + " fails again and again");
    }

    /** Runs a command once, and returns why it has failed. */
    Optional<String> attempt(String name, Consumer<MirrorClusters> command) {
        time.events().log("command: " + name);
        var process = new CommandProcess(time, this::read);
        Optional.ofNullable(plans.poll()).ifPresent(plan -> plan.accept(process));
        try {
            command.accept(new MirrorClusters(
                            new SimulatedClusterChannel(time, process, () -> target).client(process),
                            servers -> new SimulatedClusterChannel(time, process, () -> source).client(process),
                            process)
                    .accepting(accepted.stream().map(RiskAcceptance::of).toList()));
            return Optional.empty();
        } catch (ApiException e) {
            read(e.getMessage());
            return Optional.of(e.getMessage());
        } catch (CommandProcess.Killed e) {
            return Optional.of("It was killed.");
        }
    }

    private void read(String line) {
        time.events().log("command: " + line);
        read.add(line);
        reactions.forEach((words, reaction) -> {
            if (line.contains(words)) {
                reaction.run();
            }
        });
    }
}
