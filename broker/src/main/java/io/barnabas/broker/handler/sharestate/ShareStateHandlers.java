package io.barnabas.broker.handler.sharestate;

import java.util.List;

import io.barnabas.broker.request.Handler;
import io.barnabas.broker.share.state.ShareCoordinator;

/** All handlers of this package. */
public final class ShareStateHandlers {
    private ShareStateHandlers() {}

    public static List<Handler<?>> all(ShareCoordinator coordinator) {
        return List.of(
                new InitializeShareGroupStateHandler(coordinator),
                new ReadShareGroupStateHandler(coordinator),
                new WriteShareGroupStateHandler(coordinator),
                new DeleteShareGroupStateHandler(coordinator),
                new ReadShareGroupStateSummaryHandler(coordinator));
    }
}
