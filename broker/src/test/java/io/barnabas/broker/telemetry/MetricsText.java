package io.barnabas.broker.telemetry;

import java.nio.charset.StandardCharsets;

/** Reads the page of metrics without an HTTP server. */
public final class MetricsText {
    private MetricsText() {}

    /** The value in the first line that begins with this text. */
    public static double value(Telemetry telemetry, String series) {
        var line = new String(new MetricsPage(telemetry, () -> 0).text(), StandardCharsets.UTF_8)
                .lines()
                .filter(each -> each.startsWith(series))
                .findFirst()
                .orElseThrow();
        return Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1));
    }
}
