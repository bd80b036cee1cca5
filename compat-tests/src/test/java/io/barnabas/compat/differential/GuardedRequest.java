package io.barnabas.compat.differential;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.ApiMessage;

/** A request in all its versions, with the rights that it needs. Its methods complete the description. */
final class GuardedRequest {
    private final String name;
    private final IntFunction<ApiMessage> byVersion;
    private List<Right> ofBroker = List.of();
    private List<Right> ofController = List.of();
    private int first;
    private int last = Integer.MAX_VALUE;
    private boolean isRough;

    GuardedRequest(String name, IntFunction<ApiMessage> byVersion) {
        this.name = name;
        this.byVersion = byVersion;
    }

    GuardedRequest needs(Right... rights) {
        ofBroker = List.of(rights);
        return onController(rights);
    }

    /** The controller listener needs other rights. */
    GuardedRequest onController(Right... rights) {
        ofController = List.of(rights);
        return this;
    }

    GuardedRequest from(int version) {
        first = version;
        return this;
    }

    GuardedRequest upTo(int version) {
        last = version;
        return this;
    }

    /** If the request is allowed, its response depends on the product or on timing, and is compared only roughly. */
    GuardedRequest roughly() {
        isRough = true;
        return this;
    }

    String name() {
        return name;
    }

    ApiMessage message(int version) {
        return byVersion.apply(version);
    }

    ApiMessageType api() {
        return ApiMessageType.fromApiKey(message(first).apiKey());
    }

    List<Integer> versions() {
        return IntStream.of(Session.versions(api()))
                .filter(version -> version >= first && version <= last)
                .boxed()
                .toList();
    }

    List<Right> rights(boolean isOnController) {
        return isOnController ? ofController : ofBroker;
    }

    boolean isRough() {
        return isRough;
    }
}
