package io.barnabas.compat.mirror;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ClusterChannel;
import io.barnabas.broker.client.connection.Addresses;
import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.broker.client.connection.SystemClientClock;
import io.barnabas.broker.tool.mirror.CommandOutput;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.broker.tool.mirror.move.CutOver;
import io.barnabas.broker.tool.mirror.move.CutOverOptions;
import io.barnabas.broker.tool.mirror.move.StopSignal;
import io.barnabas.broker.tool.mirror.move.WriterExclusion;
import io.barnabas.protocol.message.AlterMirrorRequest;
import io.barnabas.protocol.mirror.MirrorAction;
import io.barnabas.protocol.wire.ApiMessage;

/** Runs a real command against both clusters, and lets something happen at one of its requests that change a cluster. */
final class SteppedCommand implements AutoCloseable {
    private static final Pattern READS = Pattern.compile("Describe|List|Fetch|FindCoordinator|Metadata");

    enum Moment {
        BEFORE,
        AFTER
    }

    /** What happens at the step. */
    interface Event {
        void happen() throws Exception;
    }

    /** Nothing in a command catches an error, so it ends as if its process were gone. */
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    private final TwoClusters clusters;
    private final int step;
    private final Moment moment;
    private final ClientClock clock = new SystemClientClock(() -> false);
    private final List<Client> clients = new ArrayList<>();
    private final List<String> changes = new ArrayList<>();
    private Event event;
    private Call atStep;

    private record Call(ClusterChannel channel, Method method, List<Object> arguments) {
        Object make() throws Throwable {
            try {
                return method.invoke(channel, arguments.toArray());
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }
    }

    /** @param step counts from 1 */
    SteppedCommand(TwoClusters clusters, int step, Moment moment) {
        this.clusters = clusters;
        this.step = step;
        this.moment = moment;
    }

    /** It has no quiet time, so the clients of the topic must have ended. */
    static Consumer<MirrorClusters> cutOver(String topic, WriterExclusion writers) {
        var options = new CutOverOptions(
                TopicChoice.of(topic),
                writers,
                Side.PATIENCE.toMillis(),
                false,
                Optional.of(true),
                Set.of(),
                StopSignal.quietFor(0));
        return migration -> new CutOver(migration).run(options, true);
    }

    static void runToItsEnd(TwoClusters clusters, Consumer<MirrorClusters> command) {
        try (var run = new SteppedCommand(clusters, Integer.MAX_VALUE, Moment.AFTER)) {
            run.run(command, () -> {});
        }
    }

    /** Returns false if the command has ended before that step. */
    boolean kill(Consumer<MirrorClusters> command) {
        try {
            return run(command, () -> {
                throw new Killed();
            });
        } catch (Killed expected) {
            return true;
        }
    }

    /** Returns false if the command has ended before that step. */
    boolean run(Consumer<MirrorClusters> command, Event atThatStep) {
        event = atThatStep;
        var silence = proxy(CommandOutput.class, (any, method, arguments) -> null);
        command.accept(new MirrorClusters(connect(clusters.target().servers()), this::connect, silence));
        return atStep != null;
    }

    /** The request at which the command was killed arrives now, as if the network had held it up. */
    void deliverLate() throws Throwable {
        atStep.make();
    }

    /** The names of the requests so far that change a cluster. */
    List<String> changes() {
        return changes;
    }

    private Client connect(String servers) {
        var client = new Client(Addresses.parse(servers, 0), "stepped", Client.Limits.patient(0, 10_000));
        clients.add(client);
        var stepped = proxy(ClusterChannel.class, (any, method, arguments) -> {
            return pass(new Call(client.channel(), method, arguments == null ? List.of() : Arrays.asList(arguments)));
        });
        return new Client(stepped, clock, Client.Limits.patient(0, client.retryMs()));
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private Object pass(Call call) throws Throwable {
        var change = change(call);
        change.ifPresent(changes::add);
        if (change.isEmpty() || changes.size() != step) {
            return call.make();
        }
        atStep = call;
        if (moment == Moment.BEFORE) {
            event.happen();
            return call.make();
        }
        var response = call.make();
        event.happen();
        return response;
    }

    private static Optional<String> change(Call call) {
        return call.arguments().stream()
                .flatMap(argument -> argument instanceof List<?> rounds ? rounds.stream() : Stream.of(argument))
                .flatMap(argument -> argument instanceof Map<?, ?> each ? each.values().stream() : Stream.of(argument))
                .filter(ApiMessage.class::isInstance)
                .map(request -> request instanceof AlterMirrorRequest alter
                        ? MirrorAction.of(alter.action()).name()
                        : request.getClass().getSimpleName())
                .filter(name -> !READS.matcher(name).find())
                .findFirst();
    }

    @Override
    public void close() {
        clients.forEach(Client::close);
    }
}
