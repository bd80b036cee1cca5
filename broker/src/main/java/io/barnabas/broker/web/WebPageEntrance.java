package io.barnabas.broker.web;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

import io.barnabas.broker.admin.AdminEndpoint;
import io.barnabas.broker.groupview.GroupRoutes;
import io.barnabas.broker.http.HttpAuthentication;
import io.barnabas.broker.http.HttpCall;
import io.barnabas.broker.http.HttpReply;
import io.barnabas.broker.http.HttpRoute;
import io.barnabas.broker.http.HttpRoutes;
import io.barnabas.broker.http.auth.HostNames;

/**
 * The routes of the web page. The page is created when it is opened for the first time, so that it does not delay the
 * start and uses no memory before. Any thread.
 */
public final class WebPageEntrance {
    private static final int MAX_FORM_BYTES = 1 << 20;

    private final boolean isSecured;
    private final Supplier<Site> site;
    private WebPage page;
    private HostNames names;

    /** @param isSecured whether this also serves the text pages about groups, with the visitor's permissions */
    public WebPageEntrance(boolean isSecured, Supplier<Site> site) {
        this.isSecured = isSecured;
        this.site = site;
    }

    public void addTo(AdminEndpoint endpoint) {
        endpoint.refuseOtherSites(call -> names().isForeignToTexts(call));
        var ownName = refusing(call -> page().refusalOfName(call));
        var mayAct =
                refusing(call -> page().refusalOfAction(call).map(new ActionAudit(endpoint.audit(), call)::endedWith));
        var routes = endpoint.routes()
                .add(route("POST", "/api/login", ownName, call -> page().logIn(call)))
                .add(route("POST", "/api/logout", ownName, call -> page().logOut(call)))
                .add(HttpRoute.blocking(
                        "POST",
                        PageActions.PATH + "{action...}",
                        mayAct,
                        MAX_FORM_BYTES,
                        call -> guarded(page().act(call, new ActionAudit(endpoint.audit(), call)))))
                .add(route("GET", "/api/features", ownName, call -> page().features(call)))
                .add(route("GET", "/api/subjects", ownName, call -> page().subjects(call)))
                .add(route("GET", "/api/doctor", ownName, call -> page().doctor(call)))
                .add(route("GET", "/api/first-findings", ownName, call -> page().firstFindings(call)))
                .add(route("GET", "/api/pulse", ownName, call -> page().pulse(call)))
                .add(route("GET", "/api/schemas", ownName, call -> page().registryView(call, SubjectReader::all)))
                .add(route("GET", "/api/schema", ownName, call -> page().registryView(call, SubjectReader::one)));
        addReadOnly(routes, List.of("/api/{view...}"), ownName, call -> page().view(call));
        addReadOnly(
                routes,
                List.of("/", "/web/{file...}", "/docs/{page...}"),
                ownName,
                call -> WebPage.file(call.uri().getPath()));
        // The relative links of the index need the slash.
        addReadOnly(routes, List.of("/docs"), ownName, call -> HttpReply.text(301, "The manual is at /docs/.")
                .with("Location", "/docs/"));
        if (isSecured) {
            addReadOnly(routes, GroupRoutes.PATHS, ownName, call -> page().groupPage(call));
        }
    }

    private static void addReadOnly(
            HttpRoutes routes,
            List<String> paths,
            HttpAuthentication<Void> authentication,
            Function<HttpCall, HttpReply> handler) {
        for (var path : paths) {
            routes.add(route("GET", path, authentication, handler))
                    .add(route(HttpRoute.ANY_METHOD, path, authentication, call -> WebPage.readOnly()));
        }
    }

    private static HttpRoute<Void> route(
            String method,
            String path,
            HttpAuthentication<Void> authentication,
            Function<HttpCall, HttpReply> handler) {
        return HttpRoute.blocking(
                method, path, authentication, HttpRoute.NO_BODY, call -> guarded(handler.apply(call)));
    }

    private static HttpAuthentication<Void> refusing(Function<HttpCall, Optional<HttpReply>> refusal) {
        return HttpAuthentication.refusing(call -> refusal.apply(call).map(WebPageEntrance::guarded));
    }

    /** Lets browsers run only the page's own scripts and styles, and keeps other sites from embedding a response. */
    private static HttpReply guarded(HttpReply reply) {
        return reply.with(
                        "Content-Security-Policy",
                        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
                                + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'")
                .with("X-Content-Type-Options", "nosniff")
                .with("Referrer-Policy", "no-referrer")
                .with("Cross-Origin-Resource-Policy", "same-origin");
    }

    private synchronized WebPage page() {
        if (page == null) {
            page = new WebPage(site.get());
        }
        return page;
    }

    private synchronized HostNames names() {
        if (names == null) {
            names = new HostNames(site.get().hostNames());
        }
        return names;
    }
}
