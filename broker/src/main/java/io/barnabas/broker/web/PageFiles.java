package io.barnabas.broker.web;

import java.io.IOException;
import java.util.Map;
import java.util.regex.Pattern;

/** Reads the files of the page: those in this package, the manual, and the libraries. */
final class PageFiles {
    /** File names without slashes, so that requests cannot read files in other folders. */
    private static final Pattern OWN = Pattern.compile("/web/([a-z-]+\\.(js|css|svg))");

    /** At most one folder, and no other dot than that of the type. */
    private static final Pattern MANUAL = Pattern.compile("/docs/([a-z]+/)?[A-Za-z0-9-]+\\.(md|svg|yml)");

    private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist/";
    private static final Map<String, String> OTHERS = Map.of(
            "/", "index.html",
            "/docs/", "docs/README.html",
            "/web/lunr.js", "/META-INF/resources/webjars/lunr/2.3.9/lunr.min.js",
            "/web/uplot.js", UPLOT + "uPlot.iife.min.js",
            "/web/uplot.css", UPLOT + "uPlot.min.css");

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "yml", "text/plain; charset=utf-8",
            "svg", "image/svg+xml");

    private PageFiles() {}

    /** @param type the media type */
    record PageFile(String type, byte[] content) {}

    /** Null if there is no such file. */
    static PageFile read(String path) throws IOException {
        String resource = resourceOf(path);
        if (resource == null) {
            return null;
        }
        try (var in = PageFiles.class.getResourceAsStream(resource)) {
            String type = TYPES.get(resource.substring(resource.lastIndexOf('.') + 1));
            return in == null ? null : new PageFile(type, in.readAllBytes());
        }
    }

    private static String resourceOf(String path) {
        if (MANUAL.matcher(path).matches()) {
            return path.substring(1).replace(".md", ".html");
        }
        var own = OWN.matcher(path);
        return OTHERS.containsKey(path) ? OTHERS.get(path) : own.matches() ? own.group(1) : null;
    }
}
