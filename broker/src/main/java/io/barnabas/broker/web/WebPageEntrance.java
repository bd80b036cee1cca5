package io.barnabas.broker.web;

import java.util.function.Function;
import java.util.function.Supplier;

import io.barnabas.broker.groupview.GroupRoutes;
import io.barnabas.broker.http.HttpCall;
import io.barnabas.broker.http.HttpReply;
import io.barnabas.broker.telemetry.AdminEndpoint;

/**
 * Serves the text pages of the admin endpoint, and the web page. The web page is created when it is opened for the
 * first time, so that it does not delay the start and uses no memory before. Any thread.
 */
public final class WebPageEntrance implements AdminEndpoint.Pages {
    private final AdminEndpoint.Pages texts;
    private final Supplier<Site> site;
    private WebPage page;
    private HostNames names;

    /** @param texts the text pages */
    public WebPageEntrance(AdminEndpoint.Pages texts, Supplier<Site> site) {
        this.texts = texts;
        this.site = site;
    }

    @Override
    public Answer page(String path, String query) {
        return isSecured() ? null : texts.page(path, query);
    }

    @Override
    public Function<HttpCall, HttpReply> web(String path) {
        boolean isOfPage = path.equals("/") || path.startsWith("/web/") || path.startsWith("/api/");
        return isOfPage || (GroupRoutes.includes(path) && isSecured()) ? page()::answer : null;
    }

    @Override
    public boolean isForeign(HttpCall call) {
        return names().isForeignToTexts(call);
    }

    private boolean isSecured() {
        return site.get().access().isSecured();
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
