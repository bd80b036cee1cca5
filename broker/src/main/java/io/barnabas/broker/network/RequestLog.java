package io.barnabas.broker.network;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

import io.barnabas.broker.logging.Logging;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.text.Json;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.wire.ApiMessage;
import org.slf4j.Logger;

/**
 * Logs who sent each request and how it ended, at DEBUG, with the field names of Kafka's request log. It gets no request
 * body, and takes only the error codes from a response, so no record or secret can reach the log. Any thread.
 */
final class RequestLog {
    private static final Logger LOG = Logging.bulkLogger(Logging.REQUESTS);
    private static final int MAX_TEXT_LENGTH = 255;

    private RequestLog() {}

    static boolean isOn() {
        return LOG.isDebugEnabled();
    }

    /** @param response null if there is none */
    static void completed(
            RequestContext context,
            ApiMessage response,
            long totalNs,
            int requestBytes,
            long responseBytes,
            boolean isConnected) {
        var connection = context.connection();
        var software = new LinkedHashMap<String, Object>();
        software.put("softwareName", shortened(connection.softwareName()));
        software.put("softwareVersion", shortened(connection.softwareVersion()));
        var fields = new LinkedHashMap<String, Object>();
        fields.put("requestHeader", header(context));
        fields.put("principal", shortened(context.principal().text()));
        fields.put("clientAddress", context.clientAddress().getHostAddress());
        fields.put("clientPort", connection.clientPort());
        fields.put("listener", context.listenerName());
        fields.put("clientInformation", software);
        fields.put("errors", errors(response));
        fields.put("totalTimeMs", Math.round(totalNs / 1e3) / 1e3);
        fields.put("requestBytes", requestBytes);
        fields.put("responseBytes", responseBytes);
        fields.put("connectionClosed", !isConnected);
        var line = new StringBuilder("Completed request:");
        Json.write(fields, line);
        LOG.debug(line.toString());
    }

    private static Map<String, Object> header(RequestContext context) {
        var header = new LinkedHashMap<String, Object>();
        header.put("requestApiKey", context.api().id());
        header.put("requestApiVersion", context.apiVersion());
        header.put("correlationId", context.correlationId());
        header.put("clientId", shortened(context.clientId()));
        header.put("requestApiKeyName", context.api().name());
        return header;
    }

    /** How often the response has each error. */
    private static Map<String, Integer> errors(ApiMessage response) {
        var counts = new TreeMap<String, Integer>();
        if (response != null) {
            response.errorCodes(code -> {
                if (code != ErrorCode.NONE.code()) {
                    counts.merge(ErrorCode.of((short) code).name(), 1, Integer::sum);
                }
            });
        }
        return counts;
    }

    private static String shortened(String text) {
        return text == null || text.length() <= MAX_TEXT_LENGTH ? text : text.substring(0, MAX_TEXT_LENGTH) + "...";
    }
}
