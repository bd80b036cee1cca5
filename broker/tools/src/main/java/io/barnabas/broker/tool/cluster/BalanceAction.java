package io.barnabas.broker.tool.cluster;

import java.io.InputStream;
import java.util.List;
import java.util.OptionalLong;

import io.barnabas.broker.tool.balance.Balance;
import io.barnabas.broker.tool.balance.MoveOptions;
import io.barnabas.broker.tool.terminal.Streams;

/** Reads the options of {@code barnabas cluster balance}. */
final class BalanceAction {
    private static final String RATE = "--rate";
    private static final String CANCEL = "--cancel";

    static final Action ACTION = new Action(
            "balance", List.of(RATE), List.of(CANCEL, ClusterCall.YES, ClusterCall.JSON), BalanceAction::run);

    private BalanceAction() {}

    private static int run(ClusterCall call) {
        call.needNoNode();
        var options = call.options();
        if (options.has(CANCEL) && options.has(RATE)) {
            throw options.wrong(CANCEL + " and " + RATE + " exclude each other.");
        }
        var rate = OptionalLong.empty();
        for (var text : options.values(RATE)) {
            try {
                rate = MoveOptions.rate(text);
            } catch (IllegalArgumentException e) {
                throw options.wrong(e.getMessage());
            }
        }
        var invocation = call.invocation();
        return Balance.run(
                call.client(),
                new Streams(InputStream.nullInputStream(), invocation.out(), invocation.err(), invocation.isWatched()),
                new MoveOptions(options.has(ClusterCall.YES), options.has(ClusterCall.JSON), rate),
                options.has(CANCEL));
    }
}
