package io.barnabas.broker.web;

import java.io.IOException;
import java.util.Map;
import java.util.regex.Pattern;

/** Reads the files of the page: those in this package, and the chart library. */
final class PageFiles {
    /** File names without slashes, so that requests cannot read files in other folders. */
    private static final Pattern OWN = Pattern.compile("/web/([a-z-]+\\.(js|css|svg))");

    private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist/";
    private static final Map<String, String> OTHERS = Map.of(
            "/", "index.html",
            "/web/uplot.js", UPLOT + "uPlot.iife.min.js",
            "/web/uplot.css", UPLOT + "uPlot.min.css");

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "svg", "image/svg+xml");

    private PageFiles() {}

    /** @param type the media type */
    record PageFile(String type, byte[] content) {}

    /** Null if there is no such file. */
    static PageFile read(String path) throws IOException {
        var own = OWN.matcher(path);
        String resource = OTHERS.containsKey(path) ? OTHERS.get(path) : own.matches() ? own.group(1) : null;
        if (resource == null) {
            return null;
        }
        try (var in = PageFiles.class.getResourceAsStream(resource)) {
            String type = TYPES.get(resource.substring(resource.lastIndexOf('.') + 1));
            return in == null ? null : new PageFile(type, in.readAllBytes());
        }
    }
}
