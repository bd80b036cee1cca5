package io.barnabas.broker.web;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

import com.fasterxml.jackson.jr.ob.JSON;
import io.barnabas.broker.client.Client;
import io.barnabas.broker.groupview.GroupRoutes;
import io.barnabas.broker.http.HttpCall;
import io.barnabas.broker.http.HttpReply;
import io.barnabas.broker.http.auth.HostNames;
import io.barnabas.broker.http.auth.VisitorAuthenticator;
import io.barnabas.broker.pool.AddressGroups;
import io.barnabas.broker.text.Json;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Serves the web page, a few requests at a time ({@link PageTurns}). /metrics and the health checks never wait for it. Only
 * {@link PageActions} change anything. For each HTTP request, it creates a client that reads from the cluster as the visitor (see {@link VisitorAuthenticator}).
 *
 * <p>The page is only served if the URL contains a name of this node (see {@link HostNames}). Browsers may run only its
 * own scripts and styles, because the names of topics and groups and the contents of records may come from an attacker.
 */
public final class WebPage {
    private static final Logger LOG = LoggerFactory.getLogger(WebPage.class);
    private static final String JSON = "application/json; charset=utf-8";
    private static final String FORM = "application/x-www-form-urlencoded";
    private static final int SHOWN_HOST_CHARS = 260;
    private static final int MAX_ENCODINGS = 2;

    // A request that waits keeps its connection, so all lines together must leave some for the health checks.
    private static final int LONG_LINE = 8;
    private static final int SHORT_LINE = 4;

    private static final Map<String, Endpoint> ENDPOINTS = Map.ofEntries(
            Map.entry("cluster", skippingDown(Brokers::cluster)),
            Map.entry("traffic", skippingDown(Brokers::traffic)),
            Map.entry("moves", ReassignmentReader::all),
            Map.entry("migration", MirrorProgressReader::read),
            Map.entry("topics", skippingDown(TopicList::all)),
            Map.entry("topic", skippingDown(TopicList::one)),
            Map.entry("records", Records::read),
            Map.entry("record", OneRecord::show),
            Map.entry("download", OneRecord::download),
            Map.entry("export", Records::export),
            Map.entry("groups", skippingDown(Groups::all)),
            Map.entry("group", skippingDown(Groups::one)),
            Map.entry("history", skippingDown(TrafficHistoryReader::read)),
            Map.entry("clients", skippingDown(ClientListReader::all)),
            Map.entry("access", AccessReader::all),
            Map.entry("acl-check", AccessReader::check),
            Map.entry("offsets-preview", OffsetActions::preview),
            Map.entry("configs", Configs::read));

    private final PageTurns turns = new PageTurns();
    /** The doctor waits for silent nodes, and the other views are needed most at such a time. */
    private final PageTurns examinations = new PageTurns(1, LONG_LINE);
    /** The first findings must not wait for an examination that began before the outage. */
    private final PageTurns firstExaminations = new PageTurns(1, SHORT_LINE);
    /** The views may all wait for a frozen broker, and the pulse must tell of it meanwhile. */
    private final PageTurns pulses = new PageTurns(PageTurns.AT_A_TIME, LONG_LINE);
    /** The registry holds a request for seconds while its topic has no leader. */
    private final PageTurns registryViews = new PageTurns(1, SHORT_LINE);
    /** A search may take seconds, so one turn is kept free of them. */
    private final Semaphore searches = new Semaphore(PageTurns.AT_A_TIME - 1);

    private final Semaphore encodings = new Semaphore(MAX_ENCODINGS);
    private final Site site;
    private final HostNames names;
    private final VisitorAuthenticator visitors;
    private final PageActions actions;
    private final VisitorSchemas schemas;

    /** Handles the requests for one path below {@code /api/}. Returns a download, or what {@link Json} can write. */
    @FunctionalInterface
    interface Endpoint {
        Object answer(Parameters parameters, Client client);
    }

    private static Endpoint skippingDown(Endpoint view) {
        return (parameters, client) -> view.answer(parameters, NodePulse.skippingDown(parameters, client));
    }

    public WebPage(Site site) {
        this.site = site;
        names = new HostNames(site.hostNames());
        visitors = new VisitorAuthenticator(site.access(), site::connectFor);
        actions = new PageActions(site.settings(), site.access());
        schemas = new VisitorSchemas(site);
    }

    Optional<HttpReply> refusalOfName(HttpCall call) {
        var host = call.header("Host");
        if (GroupRoutes.includes(call.uri().getPath()) ? !names.isForeignToTexts(call) : names.include(host)) {
            return Optional.empty();
        }
        return Optional.of(error(
                403,
                "The web UI is not shown under the name " + shown(host)
                        + ", because another site could use such a name"
                        + " to read it. Open it by the IP address or the host name of the broker."));
    }

    Optional<HttpReply> refusalOfAction(HttpCall call) {
        return refusalOfName(call).or(() -> actions.refusal(call).map(reason -> error(403, reason)));
    }

    static HttpReply readOnly() {
        return error(405, "This path is read-only, so use GET or HEAD.").with("Allow", "GET, HEAD");
    }

    HttpReply features(HttpCall call) {
        var off = actions.whyOff(call);
        return json(
                200,
                Answer.of(
                        "actions", off.isEmpty(),
                        "whyNoActions", off.orElse(null),
                        "whyNoAdministration", actions.whyNoAdministration().orElse(null),
                        "registry", schemas.isPresent(),
                        "clusterName", site.settings().clusterName().orElse(null)));
    }

    HttpReply subjects(HttpCall call) {
        return actions.whyOff(call).map(reason -> error(403, reason)).orElseGet(() -> writableSubjects(call));
    }

    HttpReply doctor(HttpCall call) {
        return inTurn(examinations, call, () -> ask(call, Diagnosis::read));
    }

    HttpReply firstFindings(HttpCall call) {
        return inTurn(firstExaminations, call, () -> ask(call, Diagnosis::readFirst));
    }

    HttpReply pulse(HttpCall call) {
        return inTurn(pulses, call, () -> ask(call, NodePulse::read));
    }

    HttpReply registryView(HttpCall call, Endpoint view) {
        return inTurn(registryViews, call, () -> ask(call, view));
    }

    HttpReply view(HttpCall call) {
        return inTurn(call, () -> ask(call, ENDPOINTS.get(call.pathParameter("view"))));
    }

    HttpReply groupPage(HttpCall call) {
        return inTurn(call, () -> groupText(call));
    }

    /** Anybody may send 380 KiB, which take six times as much in JSON. */
    private static String shown(String host) {
        return host == null || host.length() <= SHOWN_HOST_CHARS ? host : host.substring(0, SHOWN_HOST_CHARS) + "...";
    }

    private HttpReply inTurn(HttpCall call, Supplier<Object> question) {
        return inTurn(turns, call, question);
    }

    private HttpReply inTurn(PageTurns line, HttpCall call, Supplier<Object> question) {
        return line.inTurn(AddressGroups.of(call.from().getAddress()), () -> respond(call, question))
                .orElseGet(() -> error(503, "Too many requests wait for an answer. Try again in a moment."))
                .with("Cache-Control", "no-store");
    }

    static HttpReply file(String path) {
        try {
            var file = PageFiles.read(path);
            return file == null
                    ? error(404, "There is no such file.")
                    : new HttpReply(200, file.type(), ByteBuffer.wrap(file.content()))
                            .with("Cache-Control", "no-cache");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    HttpReply logIn(HttpCall call) {
        return changeSession(call, () -> Answer.of("session", visitors.logIn(call)));
    }

    HttpReply logOut(HttpCall call) {
        return changeSession(call, () -> {
            visitors.logOut(call);
            return Answer.of();
        });
    }

    private HttpReply changeSession(HttpCall call, Supplier<Object> change) {
        return call.header(VisitorAuthenticator.SESSION) == null ? readOnly() : inTurn(call, change);
    }

    private Object groupText(HttpCall call) {
        var uri = call.uri();
        if (site.own() == null) {
            throw noSuchPath();
        }
        try (var client = site.connect(visitors.admit(call).security())) {
            return Optional.ofNullable(GroupRoutes.page(
                            uri.getRawPath(), uri.getRawQuery(), new GroupTexts(client, site.nodeId())))
                    .orElseThrow(WebPage::noSuchPath);
        }
    }

    private static ApiException noSuchPath() {
        return new ApiException(ErrorCode.RESOURCE_NOT_FOUND, "There is no such path.");
    }

    private HttpReply respond(HttpCall call, Supplier<Object> question) {
        Object answer;
        try {
            answer = question.get();
        } catch (IllegalArgumentException e) {
            return error(400, e.getMessage());
        } catch (ApiException e) {
            return refuse(call, e);
        } catch (RuntimeException e) {
            LOG.error("The request {} failed unexpectedly", call, e);
            return error(500, "The request failed unexpectedly. The log of the broker has the details.");
        }
        if (answer instanceof OneRecord.Download download) {
            // A browser saves this type and never shows or runs it, whatever the bytes look like.
            return new HttpReply(200, "application/octet-stream", download.content())
                    .with("Content-Disposition", "attachment; filename=\"" + download.fileName() + "\"");
        } else if (answer instanceof GroupRoutes.Answer page) {
            return page.reply();
        }
        return json(200, answer);
    }

    private Object ask(HttpCall call, Endpoint endpoint) {
        if (endpoint == null) {
            throw noSuchPath();
        }
        var security = visitors.admit(call).security();
        var parameters = Parameters.parse(
                        call.uri().getRawQuery(),
                        site.nodeId(),
                        site.recordReaders().include(call))
                .with(schemas.of(call, security));
        boolean isSearch =
                RecordSelection.isAsked(parameters) || call.uri().getPath().equals("/api/export");
        if (isSearch && !searches.tryAcquire()) {
            throw new ApiException(
                    ErrorCode.THROTTLING_QUOTA_EXCEEDED,
                    "Another search is running on this node. Try again in a moment.");
        }
        try (var client = site.connect(security)) {
            return endpoint.answer(parameters, client);
        } finally {
            if (isSearch) {
                searches.release();
            }
        }
    }

    /** An action that may wait for the registry runs after its turn, so that no other request waits with it. */
    HttpReply act(HttpCall call, ActionAudit audit) {
        var afterTurn = new AtomicReference<Supplier<Object>>();
        var reply = inTurn(call, () -> {
            var visitor = visitors.admit(call);
            audit.noteVisitor(visitor.name());
            boolean isForm = call.headers().getOrDefault("Content-Type", "").startsWith(FORM);
            var form = Parameters.parse(isForm ? call.bodyText() : "", site.nodeId(), false)
                    .with(schemas.of(call, visitor.security()));
            audit.noteForm(form);
            Supplier<Object> action = () -> {
                try (var client = site.connectFor(call, visitor.security())) {
                    return actions.run(call, visitor.name(), form, client);
                }
            };
            if (!PageActions.needsRegistry(call, form)) {
                return action.get();
            }
            afterTurn.set(action);
            return Answer.of();
        });
        return audit.endedWith(afterTurn.get() == null ? reply : respond(call, () -> withRegistry(afterTurn.get())));
    }

    /** Checks the user's permission in a turn, and waits for the registry after it. */
    private HttpReply writableSubjects(HttpCall call) {
        var permitted = new AtomicReference<Parameters>();
        var reply = inTurn(
                call,
                () -> ask(call, (parameters, client) -> {
                    RecordWriting.writableTopic(parameters, client);
                    permitted.set(parameters);
                    return Answer.of();
                }));
        return permitted.get() == null
                ? reply
                : respond(call, () -> withRegistry(() -> RecordWriting.subjects(permitted.get())));
    }

    private Object withRegistry(Supplier<Object> action) {
        if (!encodings.tryAcquire()) {
            throw new ApiException(
                    ErrorCode.THROTTLING_QUOTA_EXCEEDED,
                    "Other actions on this node wait for the schema registry. Try again in a moment.");
        }
        try {
            return action.get();
        } finally {
            encodings.release();
        }
    }

    private HttpReply refuse(HttpCall call, ApiException refusal) {
        var answer = Answer.of("error", refusal.getMessage());
        if (refusal.error() == ErrorCode.SECURITY_DISABLED) {
            answer.put("accepts", List.of());
        } else if (refusal.error() == ErrorCode.SASL_AUTHENTICATION_FAILED) {
            visitors.logOut(call);
            answer.put("accepts", visitors.accepted());
            // After Basic, a browser shows its own dialog, which would hide the form of the page.
            boolean hasForm = call.header(VisitorAuthenticator.SESSION) != null;
            return json(status(refusal.error()), answer)
                    .with("WWW-Authenticate", hasForm ? "Bearer" : VisitorAuthenticator.BASIC_CHALLENGE);
        }
        return json(status(refusal.error()), answer);
    }

    private static int status(ErrorCode error) {
        return switch (error) {
            case UNKNOWN_TOPIC_OR_PARTITION, GROUP_ID_NOT_FOUND, RESOURCE_NOT_FOUND -> 404;
            case THROTTLING_QUOTA_EXCEEDED -> 429;
            case TOPIC_AUTHORIZATION_FAILED,
                    GROUP_AUTHORIZATION_FAILED,
                    CLUSTER_AUTHORIZATION_FAILED,
                    TOPIC_DELETION_DISABLED,
                    SECURITY_DISABLED -> 403;
            case SASL_AUTHENTICATION_FAILED -> 401;
            case INVALID_CONFIG,
                    INVALID_GROUP_ID,
                    INVALID_PARTITIONS,
                    RECORD_LIST_TOO_LARGE,
                    INVALID_REPLICATION_FACTOR,
                    INVALID_TOPIC_EXCEPTION,
                    INVALID_RECORD,
                    INVALID_REQUEST,
                    UNACCEPTABLE_CREDENTIAL,
                    MESSAGE_TOO_LARGE,
                    POLICY_VIOLATION -> 400;
            case TOPIC_ALREADY_EXISTS,
                    DUPLICATE_RESOURCE,
                    NON_EMPTY_GROUP,
                    UNKNOWN_MEMBER_ID,
                    GROUP_SUBSCRIBED_TO_TOPIC -> 409;
            default -> 503;
        };
    }

    private static HttpReply error(int status, String sentence) {
        return json(status, Answer.of("error", sentence));
    }

    private static HttpReply json(int status, Object value) {
        var text = new StringBuilder();
        Json.write(value, text);
        return new HttpReply(status, JSON, ByteBuffer.wrap(text.toString().getBytes(UTF_8)))
                .with("Cache-Control", "no-store");
    }
}
