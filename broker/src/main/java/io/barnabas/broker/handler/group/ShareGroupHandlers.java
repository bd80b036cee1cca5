package io.barnabas.broker.handler.group;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.groups.GroupCoordinator;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.share.groups.ShareOffsetLookup;

/** The handlers for the members and the administrators of share groups. */
public final class ShareGroupHandlers {
    private ShareGroupHandlers() {}

    /** Lists them. {@code whyOff} returns why share groups are not served, or nothing if they are. */
    public static List<Handler<?>> all(
            GroupCoordinator coordinator,
            Supplier<Optional<String>> whyOff,
            Cluster cluster,
            ShareOffsetLookup offsets) {
        return List.of(
                new ShareGroupHeartbeatHandler(coordinator, whyOff),
                new ShareGroupDescribeHandler(coordinator, whyOff),
                new DescribeShareGroupOffsetsHandler(coordinator, whyOff, cluster, offsets),
                new AlterShareGroupOffsetsHandler(coordinator, whyOff, cluster),
                new DeleteShareGroupOffsetsHandler(coordinator, whyOff));
    }
}
