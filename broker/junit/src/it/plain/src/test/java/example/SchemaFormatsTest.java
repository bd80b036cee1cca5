package example;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Map;

import io.barnabas.junit.Barnabas;
import io.barnabas.junit.WithBarnabas;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

@WithBarnabas(schemaRegistry = true)
class SchemaFormatsTest {
    private static final Map<String, String> SCHEMAS_BY_TYPE =
            Map.of("AVRO", "\\\"string\\\"", "JSON", "{}", "PROTOBUF", "message Order { optional int32 id = 1; }");

    @Test
    void theJarHasTheLibrariesOfAllFormats(Barnabas kafka) throws Exception {
        var url = kafka.schemaRegistryUrl();
        kafka.restart(1);
        for (var schema : SCHEMAS_BY_TYPE.entrySet()) {
            var body = "{\"schemaType\": \"" + schema.getKey() + "\", \"schema\": \"" + schema.getValue() + "\"}";
            var request = HttpRequest.newBuilder(URI.create(url + "/subjects/" + schema.getKey() + "/versions"))
                    .header("Content-Type", "application/json")
                    .POST(BodyPublishers.ofString(body));
            var response = HttpClient.newHttpClient().send(request.build(), BodyHandlers.ofString());
            assertEquals(200, response.statusCode(), response::body);
        }
    }
}
