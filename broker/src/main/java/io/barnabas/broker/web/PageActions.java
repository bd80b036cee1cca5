package io.barnabas.broker.web;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.http.HttpCall;
import io.barnabas.broker.http.auth.VisitorAuthenticator;
import io.barnabas.broker.pool.AddressGroups;
import io.barnabas.broker.text.TerminalEscapes;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.pacing.LogRateLimit;
import io.barnabas.protocol.pacing.LogRateLimit.Rate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The changes that a visitor can ask for. The brokers decide by the visitor's ACLs; this class guards and logs. */
final class PageActions {
    static final String PATH = "/api/actions/";

    private static final Logger LOG = LoggerFactory.getLogger(PageActions.class);
    private static final int MAX_LOGGED_CHARS = 500;
    /** The content of a record is never logged. */
    private static final List<String> LOGGED =
            List.of("group", "topic", "partition", "partitions", "replicas", "configs", "offsets");

    private static final Map<String, Action> ALL = Map.of(
            "write-record", new Action(RecordWriting::write, RecordWriting::isTombstone, "WRITE on the topic"),
            "create-topic", new Action(TopicActions::create, form -> false, "CREATE on the topic or the cluster"),
            "grow-topic", new Action(TopicActions::grow, form -> true, "ALTER on the topic"),
            "configure-topic", new Action(TopicActions::configure, form -> true, "ALTER_CONFIGS on the topic"),
            "delete-topic", new Action(TopicActions::delete, form -> true, "DELETE on the topic"),
            "reset-offsets", new Action(OffsetActions::reset, form -> true, "READ on the group and the topic"),
            "delete-offsets",
                    new Action(OffsetActions::delete, form -> true, "DELETE on the group, and READ on the topic"));

    /**
     * @param change returns a sentence about what it has done
     * @param isFinal whether the change cannot be undone. The form must then repeat the topic's name as {@code confirm}
     */
    private record Action(
            BiFunction<Parameters, Client, String> change, Predicate<Parameters> isFinal, String permissions) {}

    private final RecordReaders actors;
    /** Anybody can cause these refusals, without authentication. */
    private final LogRateLimit refusals =
            new LogRateLimit(new Rate(10, 60_000), new Rate(100, 1_000), System::nanoTime);

    PageActions(RecordReaders actors) {
        this.actors = actors;
    }

    /** Logs and returns the reason if the request is refused here. If it is empty, the visitor's ACLs decide. */
    Optional<String> refusal(HttpCall call) {
        var refusal = findRefusal(call);
        if (refusal.isPresent() && refusals.tryTake(AddressGroups.of(call.from().getAddress()))) {
            LOG.info(
                    "Action {} on the web UI from {}: refused. {}",
                    shortened(nameOf(call)),
                    call.from().getAddress().getHostAddress(),
                    refusal.get());
        }
        return refusal;
    }

    private static String nameOf(HttpCall call) {
        return call.uri().getPath().substring(PATH.length());
    }

    private Optional<String> findRefusal(HttpCall call) {
        return whyOff(call)
                .or(() -> isFromThisPage(call)
                        ? Optional.empty()
                        : Optional.of("Only the web UI may ask for an action."));
    }

    /** Empty if this node lets the caller use actions. */
    Optional<String> whyOff(HttpCall call) {
        if (actors.include(call)) {
            return Optional.empty();
        }
        return Optional.of(
                actors == RecordReaders.NONE
                        ? "Actions are off. To make changes in the web UI, start the node with " + PageSettings.ACTIONS
                                + "=local."
                        : "Actions are only for users on the node's machine. See " + PageSettings.ACTIONS + ".");
    }

    /** A browser lets another site send the header only after a preflight, which is never granted. */
    private static boolean isFromThisPage(HttpCall call) {
        var site = call.header("Sec-Fetch-Site");
        var origin = call.header("Origin");
        return call.header(VisitorAuthenticator.SESSION) != null
                && (site != null
                        ? site.equals("same-origin")
                        : origin == null
                                || origin.replaceFirst("^https?://", "").equalsIgnoreCase(call.header("Host")));
    }

    /** @param visitor for the log */
    static Object run(HttpCall call, String visitor, Parameters form, Client client) {
        var name = nameOf(call);
        var action = ALL.get(name);
        if (action == null) {
            throw new ApiException(ErrorCode.RESOURCE_NOT_FOUND, "There is no such action.");
        }
        var outcome = "failed";
        try {
            if (action.isFinal.test(form)
                    && !form.text("topic").equals(form.values().get("confirm"))) {
                outcome = "not confirmed";
                throw new IllegalArgumentException(
                        "This cannot be undone, so confirm must have the name of the topic.");
            }
            var done = action.change.apply(form, client);
            outcome = "done";
            return Answer.of("done", done);
        } catch (ApiException e) {
            outcome = "failed with " + e.error();
            boolean isUnexplained = e.error().name().endsWith("AUTHORIZATION_FAILED")
                    && !e.getMessage().contains("you need");
            throw isUnexplained
                    ? new ApiException(e.error(), e.getMessage() + " This needs " + action.permissions + ".")
                    : e;
        } finally {
            LOG.info(
                    "Action {} on the web UI by {} from {}: {}; {}",
                    name,
                    shortened(visitor),
                    call.from().getAddress().getHostAddress(),
                    outcome,
                    LOGGED.stream()
                            .filter(key -> form.filled(key).isPresent())
                            .map(key -> key + "=" + shortened(form.text(key)))
                            .collect(Collectors.joining(", ")));
        }
    }

    private static String shortened(String text) {
        // An escape is six times as long as its character.
        var escaped = TerminalEscapes.name(text.substring(0, Math.min(text.length(), MAX_LOGGED_CHARS + 1)));
        return escaped.length() > MAX_LOGGED_CHARS ? escaped.substring(0, MAX_LOGGED_CHARS) + "..." : escaped;
    }
}
