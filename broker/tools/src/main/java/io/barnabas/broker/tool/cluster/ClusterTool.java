package io.barnabas.broker.tool.cluster;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

import io.barnabas.broker.client.ClientPlatform;
import io.barnabas.broker.text.Spelling;
import io.barnabas.broker.tool.launch.CommandRefusedException;
import io.barnabas.broker.tool.launch.HelpTexts;
import io.barnabas.broker.tool.launch.LauncherInvocation;
import io.barnabas.broker.tool.launch.LauncherOptions;
import io.barnabas.broker.tool.launch.StartCommand;
import io.barnabas.broker.tool.security.MissingRight;
import io.barnabas.protocol.ApiException;

import static io.barnabas.broker.tool.cluster.ClusterCall.JSON;
import static io.barnabas.broker.tool.cluster.ClusterCall.RATE;
import static io.barnabas.broker.tool.cluster.ClusterCall.YES;

/** {@code barnabas cluster}: finds the action, and reads its options. */
public final class ClusterTool {
    private static final String COMMAND = "cluster";

    /** The released actions take each other's options, and scripts may rely on that. */
    private static final List<String> OF_START = List.of("--nodes", "--port");

    private static final List<String> FLAGS_OF_START = List.of("--wait", StartAndStop.SECURE);

    private static final List<ClusterAction> ACTIONS = List.of(
            new ClusterAction(
                    "start",
                    List.of("--nodes", "--port", NodeOverrides.OPTION, NodeOverrides.FILE_OPTION),
                    List.of("--wait", StartAndStop.SECURE, StartCommand.SCHEMA_REGISTRY),
                    StartAndStop::start),
            new ClusterAction("status", OF_START, List.of("--wait", StartAndStop.SECURE, JSON), ClusterStatus::run),
            new ClusterAction("stop", OF_START, FLAGS_OF_START, StartAndStop::stop),
            new ClusterAction("kill", OF_START, FLAGS_OF_START, StartAndStop::kill),
            new ClusterAction("add", List.of("--port"), List.of(YES, JSON), AddNode::run),
            new ClusterAction("remove", List.of(RATE), List.of(RemoveNode.WAIT, YES, JSON), RemoveNode::run),
            BalanceAction.ACTION,
            ElectAction.ACTION,
            new ClusterAction("upgrade", List.of(), List.of(YES, JSON), UpgradeAction::run));

    private ClusterTool() {}

    /** Returns the exit code. */
    public static int run(List<String> words, LauncherInvocation invocation) throws IOException, InterruptedException {
        return run(words, invocation, ClientPlatform.SYSTEM);
    }

    public static int run(List<String> words, LauncherInvocation invocation, ClientPlatform platform)
            throws IOException, InterruptedException {
        if (words.isEmpty()) {
            invocation.err().print(HelpTexts.of(COMMAND));
            return 1;
        }
        var name = words.get(0);
        if (name.equals("--help") || name.equals("-h")) {
            return help(invocation);
        }
        var action = action(name);
        var options = new LauncherOptions(COMMAND, words.subList(1, words.size()), withValue(action), action.flags());
        if (options.wantsHelp()) {
            return help(invocation);
        }
        try (var call =
                new ClusterCall(options, invocation, platform, action.flags().contains(YES))) {
            return action.work().run(call);
        } catch (ApiException e) {
            throw new CommandRefusedException(e.getMessage()
                    + MissingRight.explain(e.error(), List.of(COMMAND + " " + name))
                            .map("\n"::concat)
                            .orElse(""));
        }
    }

    /** The words that may follow "cluster". */
    public static List<String> actions() {
        return ACTIONS.stream().map(ClusterAction::name).toList();
    }

    /** The options of one of the {@link #actions}. */
    public static List<String> options(String name) {
        var action = action(name);
        return Stream.of(withValue(action), action.flags(), List.of("--help"))
                .flatMap(List::stream)
                .toList();
    }

    private static ClusterAction action(String name) {
        return ACTIONS.stream()
                .filter(action -> action.name().equals(name))
                .findFirst()
                .orElseThrow(() -> HelpTexts.wrongCall(
                        COMMAND, "There is no command cluster " + name + "." + Spelling.suggestion(name, actions())));
    }

    private static List<String> withValue(ClusterAction action) {
        return Stream.concat(action.withValue().stream(), ClusterOptions.NAMES.stream())
                .toList();
    }

    private static int help(LauncherInvocation invocation) {
        invocation.out().print(HelpTexts.of(COMMAND));
        return 0;
    }
}
