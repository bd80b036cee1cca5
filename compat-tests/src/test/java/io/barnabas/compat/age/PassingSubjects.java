package io.barnabas.compat.age;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.regex.Pattern;

import io.barnabas.storage.testing.Wait;

/**
 * Every other day a new subject of the registry replaces an older one, which is deleted permanently. Their schemas are
 * those of subjects that stay, because the registry remembers each id that it has ever given.
 */
final class PassingSubjects implements Activity {
    private static final int PERIOD_DAYS = 2;
    private static final int LIFE_DAYS = 3 * PERIOD_DAYS;
    private static final List<String> TYPES = List.of("int", "long");

    private final URI registry;
    private final Findings.Check check;
    private final HttpClient http = HttpClient.newHttpClient();

    PassingSubjects(AgingCluster cluster, Findings findings) {
        registry = cluster.registry();
        check = findings.check("the ids of the registry");
    }

    @Override
    public void live(int day) {
        if (day % PERIOD_DAYS != 0) {
            return;
        }
        var subject = PassingNames.of("subject", day);
        for (var type : TYPES) {
            var known = register("lasting", type);
            var answer = register(subject, type);
            check.expect(answer.equals(known), subject + " got " + answer + " instead of " + known);
        }
        if (day >= LIFE_DAYS) {
            var old = "/subjects/" + PassingNames.of("subject", day - LIFE_DAYS);
            call("DELETE", old, "");
            call("DELETE", old + "?permanent=true", "");
        }
    }

    /** Returns the id. */
    private String register(String subject, String type) {
        var answer = call("POST", "/subjects/" + subject + "/versions", "{\"schema\": \"\\\"" + type + "\\\"\"}");
        return Pattern.compile("\"id\": ?\\d+")
                .matcher(answer)
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError(answer))
                .group();
    }

    /** Repeats the request while the registry cannot reach the leader of its topic. */
    private String call(String method, String path, String body) {
        var request = HttpRequest.newBuilder(registry.resolve(path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .timeout(AgingCluster.PATIENCE)
                .build();
        var answer = new StringBuilder();
        Wait.until(method + " " + path + " is answered", AgingCluster.PATIENCE, () -> {
            var response = http.send(request, HttpResponse.BodyHandlers.ofString());
            answer.replace(0, answer.length(), response.body());
            return response.statusCode() < 500;
        });
        return answer.toString();
    }
}
